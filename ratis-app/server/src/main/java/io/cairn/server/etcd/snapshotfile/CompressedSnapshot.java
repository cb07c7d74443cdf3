package io.cairn.server.etcd.snapshotfile;

import io.cairn.server.etcd.snapshotfile.bolt.BoltFile;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/** A snapshot in a zip archive, as k3s and RKE save them, or compressed with gzip. */
record CompressedSnapshot(Path file) {
    private static final byte[] ZIP = {'P', 'K', 3, 4};
    private static final byte[] GZIP = {0x1f, (byte) 0x8b};
    private static final int BUFFER_BYTES = 1 << 16;

    /** Returns whether the file begins with the magic number of zip or gzip. */
    boolean exists() throws IOException {
        return beginsWith(ZIP) || beginsWith(GZIP);
    }

    private boolean beginsWith(byte[] magic) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return Arrays.equals(magic, in.readNBytes(magic.length));
        }
    }

    /**
     * Writes the uncompressed snapshot to the target.
     *
     * @param bytesMax the maximum number of bytes to write, whatever size the file claims to have
     */
    void unpack(Path target, long bytesMax) throws IOException {
        try {
            if (beginsWith(ZIP)) {
                unzip(target, bytesMax);
            } else {
                gunzip(target, bytesMax);
            }
        } catch (ZipException | EOFException e) {
            throw new IOException(file + " is corrupt or truncated: " + e.getMessage(), e);
        }
    }

    /**
     * Extracts the only etcd snapshot in the zip file. Other entries, such as the cluster state that RKE adds, are
     * ignored.
     */
    private void unzip(Path target, long bytesMax) throws IOException {
        try (ZipFile zip = new ZipFile(file.toFile())) {
            List<ZipEntry> snapshots = new ArrayList<>();
            for (ZipEntry entry : Collections.list(zip.entries())) {
                try (InputStream in = new BufferedInputStream(zip.getInputStream(entry))) {
                    if (BoltFile.hasMagic(in)) {
                        snapshots.add(entry);
                    }
                }
            }
            if (snapshots.size() != 1) {
                throw new IOException(file + " contains " + snapshots.size()
                        + " etcd snapshots instead of one; unpack it and specify the snapshot file");
            }
            try (InputStream in = zip.getInputStream(snapshots.get(0))) {
                copy(in, target, bytesMax);
            }
        }
    }

    private void gunzip(Path target, long bytesMax) throws IOException {
        try (InputStream packed = Files.newInputStream(file);
                InputStream in = new BufferedInputStream(new GZIPInputStream(packed, BUFFER_BYTES))) {
            if (!BoltFile.hasMagic(in)) {
                throw new IOException(file + " does not contain an etcd snapshot; if it is a tar"
                        + " archive, unpack it and specify the snapshot file or the data directory in it");
            }
            copy(in, target, bytesMax);
        }
    }

    private void copy(InputStream in, Path target, long bytesMax) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        long written = 0;
        try (OutputStream out = Files.newOutputStream(target)) {
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                written += read;
                if (written > bytesMax) {
                    throw new IOException("not enough free space to unpack " + file + ", which takes more than "
                            + (bytesMax >> 20) + " MiB; unpack it on another disk and specify the snapshot file");
                }
                out.write(buffer, 0, read);
            }
        }
    }
}
