package io.cairn.consensus.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.testkit.Checkout;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** Reloads Cairn's classes, and compiles one of them from a modified copy of its source. */
public final class MutantLoader extends ClassLoader {
    private static final List<Path> SOURCES = Stream.of(
                    "ratis-app/consensus", "ratis-app/server", "ratis-app/client", "statemachine/store")
            .map(module -> Checkout.ROOT.resolve(module + "/src/main/java"))
            .toList();

    private final Path classes;

    private MutantLoader(Path classes) {
        super(MutantLoader.class.getClassLoader());
        this.classes = classes;
    }

    /**
     * Returns the source of a class before and after the given fragment.
     *
     * @param type the name of the class, relative to io.cairn
     * @param piece the fragment, which must occur exactly once when line breaks are ignored
     */
    public static String[] split(String type, String piece) throws IOException {
        String name = "io/cairn/" + type.replace('.', '/') + ".java";
        Path source = SOURCES.stream()
                .map(root -> root.resolve(name))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow();
        String[] around = Files.readString(source)
                .split(Arrays.stream(piece.split(" ")).map(Pattern::quote).collect(Collectors.joining("\\s+")));
        assertEquals(1, around.length - 1, () -> "occurrences of `" + piece + "` in " + source);
        return around;
    }

    public static MutantLoader replacing(String type, String original, String replacement, Path scratch)
            throws IOException {
        Path changed = scratch.resolve(type.substring(type.lastIndexOf('.') + 1) + ".java");
        Files.writeString(changed, String.join(replacement, split(type, original)));
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        errors,
                        errors,
                        "-proc:none",
                        "-d",
                        scratch.toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        changed.toString());
        assertEquals(0, status, errors::toString);
        return new MutantLoader(scratch);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        // The generated messages are large, and refer to no other class of Cairn.
        if (!name.startsWith("io.cairn.") || name.startsWith("io.cairn.protocol.")) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        String file = name.replace('.', '/') + ".class";
        Path changed = classes.resolve(file);
        try (InputStream in = Files.exists(changed)
                ? Files.newInputStream(changed)
                : getParent().getResourceAsStream(file)) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = in.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
