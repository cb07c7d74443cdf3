package io.cairn.tls.endpoint;

import io.cairn.common.Bytes;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The files of one port, read at one point in time. Instances are compared byte for byte. */
record TlsContents(
        Content certificate,
        Content key,
        @Nullable Content authorities,
        @Nullable Content revocations) {
    /** @throws IOException with the file and a human-readable reason */
    static TlsContents of(TlsFiles files) throws IOException {
        return new TlsContents(
                Content.of(files.certificate()),
                Content.of(files.key()),
                optional(files.authorities()),
                optional(files.revocations()));
    }

    /** Reads the certificate and its key again. */
    TlsContents rereadPair() throws IOException {
        return new TlsContents(certificate.reread(), key.reread(), authorities, revocations);
    }

    TlsContents rereadAuthorities() throws IOException {
        return new TlsContents(certificate, key, authorities == null ? null : authorities.reread(), revocations);
    }

    TlsContents rereadRevocations() throws IOException {
        return new TlsContents(certificate, key, authorities, revocations == null ? null : revocations.reread());
    }

    private static @Nullable Content optional(@Nullable Path path) throws IOException {
        return path == null ? null : Content.of(path);
    }

    /** Parses the bytes of a file. */
    interface Reader<T> {
        T read(byte[] bytes) throws IOException;
    }

    /** The path and the bytes of one file. */
    record Content(Path path, Bytes bytes) {
        static Content of(Path path) throws IOException {
            try {
                return new Content(path, Bytes.unsafeWrap(Files.readAllBytes(path)));
            } catch (NoSuchFileException e) {
                throw new IOException(path + ": no such file", e);
            } catch (AccessDeniedException e) {
                throw new IOException(path + ": permission denied", e);
            } catch (IOException e) {
                throw new IOException(path + " cannot be read: " + e.getMessage(), e);
            }
        }

        Content reread() throws IOException {
            return of(path);
        }

        <T> T read(Reader<T> reader) throws IOException {
            try {
                return reader.read(bytes.toByteArray());
            } catch (IOException e) {
                throw new IOException(path + ": " + e.getMessage(), e);
            }
        }

        /** Omits the bytes, which may be a key. */
        @Override
        public String toString() {
            return path.toString();
        }
    }
}
