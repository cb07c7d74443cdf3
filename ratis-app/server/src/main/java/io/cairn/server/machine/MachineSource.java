package io.cairn.server.machine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.StateMachine;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Compiles one source file in memory. Needs the module {@code jdk.compiler}. */
final class MachineSource {
    /** The oldest Java release that a member can run. */
    private static final int RELEASE_MIN = 25;

    private MachineSource() {}

    /**
     * Returns the class files by their path in a jar. They target the oldest Java release for which the source
     * compiles, so that a member on an older JDK can load them if it can compile the source.
     *
     * @throws IOException with the compiler's first error
     */
    static Map<String, byte[]> compile(String fileName, String source) throws IOException {
        int running = Runtime.version().feature();
        Map<String, byte[]> older = running > RELEASE_MIN ? compileFor(RELEASE_MIN, fileName, source) : null;
        if (older != null) {
            return older;
        }
        // Try the running release next, so that a source with a mistake is not compiled for every release.
        Map<String, byte[]> newest = compileWith(List.of(), fileName, source);
        for (int release = RELEASE_MIN + 1; older == null && release < running; release++) {
            older = compileFor(release, fileName, source);
        }
        return older == null ? newest : older;
    }

    /** Returns null if the source does not compile for this release, or if the JDK does not support the release. */
    private static @Nullable Map<String, byte[]> compileFor(int release, String fileName, String source) {
        try {
            return compileWith(List.of("--release", Integer.toString(release)), fileName, source);
        } catch (IOException | IllegalArgumentException e) {
            return null;
        }
    }

    private static Map<String, byte[]> compileWith(List<String> target, String fileName, String source)
            throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
        List<String> options = new ArrayList<>(List.of("-proc:none", "-implicit:none", "-classpath", classPath()));
        options.addAll(target);
        try (Output output =
                new Output(compiler.getStandardFileManager(diagnostics, Locale.ROOT, StandardCharsets.UTF_8))) {
            if (!compiler.getTask(
                            Writer.nullWriter(), output, diagnostics, options, null, List.of(input(fileName, source)))
                    .call()) {
                throw new IOException(firstError(diagnostics));
            }
            return output.classes;
        }
    }

    private static String classPath() throws IOException {
        List<Path> jars = new ArrayList<>(JsonLibrary.locations().values());
        for (Class<?> shared : List.of(StateMachine.class, Bytes.class, Logger.class)) {
            jars.add(JsonLibrary.location(shared));
        }
        return jars.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    private static JavaFileObject input(String fileName, String source) {
        return new SimpleJavaFileObject(Path.of(fileName).toUri(), JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                return source;
            }

            // As with 'java FILE.java', the file need not be named after its class.
            @Override
            public boolean isNameCompatible(String simpleName, Kind kind) {
                return !simpleName.endsWith("-info");
            }
        };
    }

    private static String firstError(DiagnosticCollector<JavaFileObject> diagnostics) {
        return diagnostics.getDiagnostics().stream()
                .filter(found -> found.getKind() == Diagnostic.Kind.ERROR)
                .findFirst()
                .map(error -> "line " + error.getLineNumber() + ": " + error.getMessage(Locale.ROOT))
                .orElse("it does not compile");
    }

    private static final class Output extends ForwardingJavaFileManager<JavaFileManager> {
        private final Map<String, byte[]> classes = new HashMap<>();

        Output(JavaFileManager files) {
            super(files);
        }

        @Override
        public JavaFileObject getJavaFileForOutput(
                Location location, String className, JavaFileObject.Kind kind, FileObject sibling) {
            String path = MachineClassLoader.pathOf(className);
            return new SimpleJavaFileObject(Path.of(path).toUri(), kind) {
                @Override
                public OutputStream openOutputStream() {
                    return new ByteArrayOutputStream() {
                        @Override
                        public void close() {
                            classes.put(path, toByteArray());
                        }
                    };
                }
            };
        }
    }
}
