package io.cairn.cli.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.common.ShellWord;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Types passwords on the pseudo-terminal that util-linux's {@code script} provides. */
@EnabledOnOs(OS.LINUX)
@Timeout(value = 120, threadMode = ThreadMode.SEPARATE_THREAD)
class PasswordPromptIT {
    private static final String PROMPT = "Password: ";

    /** Prompts, and prints the password in hexadecimal, followed by the first byte of a piped input. */
    public static void main(String[] args) throws IOException {
        try {
            String password = PasswordPrompt.read(PROMPT).orElseThrow();
            System.out.println("typed " + HexFormat.of().formatHex(password.getBytes(StandardCharsets.UTF_8)) + ".");
            System.out.println("input " + (Terminal.isStandardInput() ? "terminal" : System.in.read()));
        } catch (CliException e) {
            System.out.println(e.getMessage());
        }
    }

    /** Returns what the terminal shows. */
    private static String type(String shellLine, byte[] password) throws IOException {
        String java = ShellWord.of(Path.of(System.getProperty("java.home"), "bin", "java")) + " "
                + PasswordPromptIT.class.getName();
        ProcessBuilder builder = new ProcessBuilder("script", "-qec", shellLine.replace("JAVA", java), "/dev/null");
        builder.environment()
                .putAll(Map.of(
                        "CLASSPATH", System.getProperty("java.class.path"), "LC_ALL", "C.UTF-8", "SHELL", "/bin/sh"));
        Process terminal = builder.redirectErrorStream(true).start();
        try (InputStream screen = terminal.getInputStream();
                OutputStream keyboard = terminal.getOutputStream()) {
            StringBuilder shown = new StringBuilder();
            while (shown.indexOf(PROMPT) < 0) {
                int next = screen.read();
                assertThat(next).as("no prompt in: %s", shown).isNotNegative();
                shown.append((char) next);
            }
            keyboard.write(password);
            keyboard.write('\n');
            keyboard.flush();
            return shown + new String(screen.readAllBytes(), StandardCharsets.UTF_8);
        } finally {
            terminal.destroy();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {"JAVA; terminal", "JAVA | cat; terminal", "echo A | JAVA 2>/dev/null; 65"})
    void shouldReadThePasswordWithoutShowingItOrUsingAPipe(String shellLine, String input) throws IOException {
        byte[] password = " s\u00e9cret ".getBytes(StandardCharsets.UTF_8);
        assertThat(type(shellLine, password))
                .contains("typed " + HexFormat.of().formatHex(password) + ".", "input " + input)
                .doesNotContain("cret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"JAVA", "JAVA | cat"})
    void shouldRejectAPasswordInLatin1(String shellLine) throws IOException {
        assertThat(type(shellLine, "s\u00e9cret".getBytes(StandardCharsets.ISO_8859_1)))
                .contains("the password is not valid", "UTF-8");
    }
}
