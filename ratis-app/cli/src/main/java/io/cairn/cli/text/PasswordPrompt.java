package io.cairn.cli.text;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Reads a password from the terminal without showing it, also while standard output is redirected. */
public final class PasswordPrompt {
    private static final long STTY_SECONDS = 10;

    private PasswordPrompt() {}

    /** Returns the password, or empty if standard input is not a terminal or has ended. */
    public static Optional<String> read(String prompt) {
        // The JDK's console needs a terminal for the output too.
        if (Terminal.isStandardOutput() && System.console() != null) {
            return Optional.ofNullable(System.console().readPassword("%s", prompt))
                    .map(String::new)
                    .map(PasswordPrompt::requireText);
        }
        if (!stty("-echo")) {
            return Optional.empty();
        }
        Thread restore = new Thread(() -> stty("echo"), "restore-echo");
        Runtime.getRuntime().addShutdownHook(restore);
        try {
            System.err.print(prompt);
            return new InputLines(System.in).nextVerbatim();
        } finally {
            stty("echo");
            Runtime.getRuntime().removeShutdownHook(restore);
            System.err.println();
        }
    }

    /** The console has replaced the bytes that it could not decode, so that other passwords would match too. */
    private static String requireText(String typed) {
        if (typed.contains("\uFFFD")) {
            throw new CliException(ExitCode.INVALID_INPUT, "the password is not valid text; set the terminal to UTF-8");
        }
        return typed;
    }

    /** Returns false if standard input is not a terminal. */
    private static boolean stty(String setting) {
        try {
            Process stty = new ProcessBuilder("stty", setting)
                    .redirectInput(Redirect.INHERIT)
                    .redirectError(Redirect.DISCARD)
                    .start();
            return stty.waitFor(STTY_SECONDS, TimeUnit.SECONDS) && stty.exitValue() == 0;
        } catch (IOException notInstalled) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
