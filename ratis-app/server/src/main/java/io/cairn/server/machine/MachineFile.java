package io.cairn.server.machine;

import io.cairn.common.Bytes;
import io.cairn.common.Utf8;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.UnavailableException;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.model.MachineCode;
import io.cairn.store.model.MachineFailure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/** The state machine in a jar or in a single source file, loaded and ready to be stored by a cluster. Immutable. */
public final class MachineFile {
    private final MachineCode code;
    private final Bytes packed;
    private final long unpackedBytes;
    private final StateMachine instance;

    private final JavaRelease javaRelease;
    private final Optional<String> newApi;

    private MachineFile(String checksum, MachineJar jar) throws IOException {
        packed = jar.pack();
        // Unpack and instantiate the jar as the peers will, so that a jar that would fail on the peers fails here.
        MachineJar.Instance created = MachineJar.unpack(packed).instantiate();
        unpackedBytes = jar.bytes();
        javaRelease = JavaRelease.of(jar);
        newApi = NewApi.usedBy(jar);
        instance = created.machine();
        code = new MachineCode(created.id().name(), created.id().version(), checksum, sha256(packed), packed.length());
    }

    /**
     * Loads the state machine that the jar declares as a service, or else the only state machine in the file. Blocks.
     *
     * @throws StartRefusedException with one line that names the file and what is wrong with it
     */
    public static MachineFile load(Path file) throws StartRefusedException {
        try {
            Bytes content = read(file);
            Map<String, byte[]> own = file.toString().endsWith(".java") ? compile(file, content) : unpack(file);
            if (!content.equals(read(file))) {
                throw new IOException("it changed while it was read");
            }
            return new MachineFile(
                    hex(sha256(content)), new MachineJar(JsonLibrary.addedTo(own)).declaring(own.keySet()));
        } catch (IOException | ServiceConfigurationError | LinkageError e) {
            String why = String.valueOf(e.getMessage()).replaceAll("\\s+", " ");
            throw new StartRefusedException("cannot load the state machine " + file + ": " + why, e);
        }
    }

    /** Returns the {@link MachineCode#checksum} that the file would have if it were loaded now. */
    static String checksum(Path file) throws IOException {
        return hex(sha256(read(file)));
    }

    public MachineCode code() {
        return code;
    }

    public StateMachine instance() {
        return instance;
    }

    /** Returns the jar that the cluster stores. */
    Bytes packed() {
        return packed;
    }

    /** Returns the problem that {@link MutableFields} finds in the code. Blocks. */
    Optional<String> mutableField() {
        try {
            return MachineThread.call(
                    () -> {
                        Thread.currentThread()
                                .setContextClassLoader(instance.getClass().getClassLoader());
                        return MutableFields.problem(instance);
                    },
                    MachineJar.LOAD_TIMEOUT);
        } catch (ExecutionException | TimeoutException e) {
            return Optional.of("inspecting the state machine's fields failed: "
                    + MachineFailure.describe(Objects.requireNonNullElse(e.getCause(), e)));
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new UnavailableException(UnavailableException.Reason.STOPPED);
        }
    }

    JavaRelease javaRelease() {
        return javaRelease;
    }

    /** See {@link NewApi#usedBy}. */
    Optional<String> newApi() {
        return newApi;
    }

    long unpackedBytes() {
        return unpackedBytes;
    }

    private static Bytes read(Path file) throws IOException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new IOException(
                    Files.exists(file) ? "it is not a file that this user may read" : "there is no such file");
        }
        MachineJar.checkSize(Files.size(file));
        return Bytes.unsafeWrap(Files.readAllBytes(file));
    }

    private static Map<String, byte[]> compile(Path file, Bytes source) throws IOException {
        if (ModuleLayer.boot().findModule("jdk.compiler").isEmpty()) {
            throw new IOException("this Java runtime has no compiler; use a JDK, or build a jar");
        }
        return MachineSource.compile(file.toString(), text(file, source));
    }

    private static String text(Path file, Bytes source) throws IOException {
        try {
            return Utf8.decode(source.unsafeArray(), file.toString());
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * Unpacks a jar through its central directory, so that a partly copied file is an error. {@code ZipInputStream}
     * ignores the central directory, so it could miss the truncation.
     */
    private static Map<String, byte[]> unpack(Path file) throws IOException {
        Map<String, byte[]> files = new HashMap<>();
        try (ZipFile jar = new ZipFile(file.toFile())) {
            long bytes = 0;
            for (ZipEntry entry : Collections.list(jar.entries())) {
                try (InputStream in = jar.getInputStream(entry)) {
                    byte[] content = in.readNBytes(MachineJar.BYTES_MAX + 1);
                    bytes += content.length;
                    MachineJar.checkSize(bytes);
                    files.put(entry.getName(), content);
                }
            }
        } catch (ZipException e) {
            throw new IOException("it is neither a jar nor a .java file: " + e.getMessage(), e);
        }
        return files;
    }

    static Bytes sha256(Bytes content) {
        try {
            return Bytes.unsafeWrap(MessageDigest.getInstance("SHA-256").digest(content.unsafeArray()));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private static String hex(Bytes digest) {
        return HexFormat.of().formatHex(digest.unsafeArray());
    }
}
