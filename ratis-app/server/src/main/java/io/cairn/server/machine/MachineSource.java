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
import org.slf4j.Logger;

/** Compiles one source file in memory. Needs the module {@code jdk.compiler}. */
final class MachineSource {
    private MachineSource() {}

    /**
     * Returns the class files by their path in a jar.
     *
     * @throws IOException with the compiler's first error
     */
    static Map<String, byte[]> compile(String fileName, String source) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
        List<String> options = List.of("-proc:none", "-implicit:none", "-classpath", classPath());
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

            /** As with 'java FILE.java', the file need not be named after its class. */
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
