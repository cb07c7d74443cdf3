package io.cairn.cli.command;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A shell that kills the running commands and their descendants once this process has ended, even by SIGKILL. It notices
 * that because its input closes. The commands stay in this process group, so that they can use the terminal. Thread-safe.
 */
final class Watchdog {
    /**
     * It reads "? MARK" before a command starts, "+ PID" after that, and "- PID" once it has ended. If the input closes
     * between the first two, it gives the command a second to appear, and finds it by the mark in its environment. It stops
     * each generation before it looks for the next, so that no process can start another unnoticed.
     */
    static final String SCRIPT = """
            trap '' HUP INT QUIT TERM
            next=' ' mark=
            while read -r change pid; do
              case $change$next in
                '?'*) mark=$pid ;;
                +*) next="$next$pid " mark= ;;
                *" $pid "*) next="${next%% $pid *} ${next#* $pid }" ;;
              esac
            done
            if [ -n "$mark" ]; then
              sleep 1
              for file in $(grep -l "_CAIRN_COMMAND=$mark" /proc/[0-9]*/environ); do
                file=${file#/proc/}
                next="$next${file%/*} "
              done
            fi
            all=
            while [ "$next" != ' ' ]; do
              kill -STOP $next
              all=$all$next parents=$next next=' '
              for file in /proc/[0-9]*/stat; do
                read -r line <"$file" || continue
                set -- ${line##*) }
                case $parents in *" $2 "*) next="$next${line%% *} " ;; esac
              done
            done
            [ -z "$all" ] || kill -KILL $all
            """;

    private static @Nullable PrintStream changes;

    private Watchdog() {}

    static synchronized Process start(ProcessBuilder command) throws IOException {
        PrintStream watchdog = changes();
        String mark = ProcessHandle.current().pid() + "-" + System.nanoTime();
        command.environment().put("_CAIRN_COMMAND", mark);
        watchdog.println("? " + mark);
        Process process = command.start();
        watchdog.println("+ " + process.pid());
        return process;
    }

    /** Call once the process has ended, because its ID may then be reused. */
    static synchronized void release(Process process) {
        if (changes != null) {
            changes.println("- " + process.pid());
        }
    }

    private static synchronized PrintStream changes() throws IOException {
        if (changes == null) {
            Process shell = new ProcessBuilder("/bin/sh", "-c", SCRIPT, "cairn-watchdog")
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            changes = new PrintStream(shell.getOutputStream(), true, StandardCharsets.US_ASCII);
        }
        return changes;
    }
}
