package io.cairn.server.machine;

import io.cairn.consensus.LocalMachine;
import io.cairn.consensus.StartRefusedException;
import io.cairn.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/** Loads the state machine in a jar or in a single source file. */
public final class MachineFile {
    /** The maximum size of the file, and of a jar's unpacked contents, which are kept on the heap. */
    static final int BYTES_MAX = 32 << 20;

    /** Enough to tell two builds apart. */
    private static final int CHECKSUM_BYTES = 6;

    private static final String CLASS_SUFFIX = ".class";
    private static final String SERVICE_FILE = "META-INF/services/" + StateMachine.class.getName();

    private MachineFile() {}

    /**
     * Creates the machine that the jar declares as a service, or else the only one that the file has.
     *
     * @throws StartRefusedException with one line that names the file and what is wrong with it
     */
    public static LocalMachine load(Path file) throws StartRefusedException {
        try {
            byte[] content = read(file);
            Map<String, byte[]> files = file.toString().endsWith(".java") ? compile(file, content) : unpack(file);
            return create(find(files), checksum(content));
        } catch (IOException | ServiceConfigurationError | LinkageError e) {
            String why = String.valueOf(e.getMessage()).replaceAll("\\s+", " ");
            throw new StartRefusedException("cannot load the state machine " + file + ": " + why, e);
        }
    }

    private static byte[] read(Path file) throws IOException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new IOException(
                    Files.exists(file) ? "it is not a file that this user may read" : "there is no such file");
        }
        checkSize(Files.size(file));
        return Files.readAllBytes(file);
    }

    private static void checkSize(long bytes) throws IOException {
        if (bytes > BYTES_MAX) {
            throw new IOException("unpacked, it has more than " + (BYTES_MAX >> 20) + " MiB");
        }
    }

    private static Map<String, byte[]> compile(Path file, byte[] source) throws IOException {
        if (ModuleLayer.boot().findModule("jdk.compiler").isEmpty()) {
            throw new IOException("this Java runtime has no compiler; use a JDK, or build a jar");
        }
        return MachineSource.compile(file.toString(), new String(source, StandardCharsets.UTF_8));
    }

    private static Map<String, byte[]> unpack(Path file) throws IOException {
        Map<String, byte[]> files = new HashMap<>();
        try (ZipFile jar = new ZipFile(file.toFile())) {
            long bytes = 0;
            for (ZipEntry entry : Collections.list(jar.entries())) {
                try (InputStream in = jar.getInputStream(entry)) {
                    byte[] content = in.readNBytes(BYTES_MAX + 1);
                    bytes += content.length;
                    checkSize(bytes);
                    files.put(entry.getName(), content);
                }
            }
        } catch (ZipException e) {
            throw new IOException("it is neither a jar nor a .java file: " + e.getMessage(), e);
        }
        return files;
    }

    private static Class<?> find(Map<String, byte[]> files) throws IOException {
        ClassLoader loader = new MachineClassLoader(files);
        List<Class<?>> found = files.containsKey(SERVICE_FILE)
                ? ServiceLoader.load(StateMachine.class, loader).stream()
                        .<Class<?>>map(ServiceLoader.Provider::type)
                        .toList()
                : implementations(files.keySet(), loader);
        if (found.isEmpty()) {
            throw new IOException("it has no class that implements " + StateMachine.class.getName());
        }
        if (found.size() > 1) {
            throw new IOException("it has several: "
                    + found.stream().map(Class::getName).sorted().collect(Collectors.joining(", "))
                    + "; keep one, or name one in the jar's " + SERVICE_FILE);
        }
        return found.get(0);
    }

    private static List<Class<?>> implementations(Set<String> paths, ClassLoader loader) {
        List<Class<?>> found = new ArrayList<>();
        LinkageError unloadable = null;
        for (String path : paths) {
            if (!path.endsWith(CLASS_SUFFIX) || path.startsWith("META-INF/") || path.equals("module-info.class")) {
                continue;
            }
            try {
                Class<?> type = loader.loadClass(
                        path.substring(0, path.length() - CLASS_SUFFIX.length()).replace('/', '.'));
                if (type.getClassLoader() == loader
                        && StateMachine.class.isAssignableFrom(type)
                        && !Modifier.isAbstract(type.getModifiers())) {
                    found.add(type);
                }
            } catch (LinkageError e) {
                // Libraries have classes whose optional dependencies are absent.
                unloadable = e;
            } catch (ClassNotFoundException | SecurityException notTheJars) {
                // Skip a class that is in a package of Cairn or of the JDK.
            }
        }
        if (found.isEmpty() && unloadable != null) {
            throw new LinkageError("it has no state machine that can be loaded: " + unloadable, unloadable);
        }
        return found;
    }

    private static LocalMachine create(Class<?> type, String checksum) throws IOException {
        MethodHandle constructor;
        try {
            constructor = MethodHandles.publicLookup().findConstructor(type, MethodType.methodType(void.class));
        } catch (ReflectiveOperationException e) {
            throw new IOException(
                    e.getCause() instanceof LinkageError broken && !(broken instanceof IncompatibleClassChangeError)
                            ? type.getName() + " cannot be linked: " + broken
                            : type.getName() + " must be public, with a public constructor without parameters",
                    e);
        }
        try {
            return new LocalMachine((StateMachine) constructor.invoke(), checksum);
        } catch (Throwable thrown) {
            Throwable cause =
                    thrown instanceof ExceptionInInitializerError initializer ? initializer.getCause() : thrown;
            throw new IOException("creating " + type.getName() + " failed: " + cause, thrown);
        }
    }

    private static String checksum(byte[] content) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content), 0, CHECKSUM_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
