package io.cairn.server.offline;

import io.cairn.common.concurrent.DaemonThreads;
import java.io.IOException;
import java.io.OutputStream;

/** The command line that started this process. It keeps this process's standard input open for as long as it lives. */
final class ParentProcess {
    private ParentProcess() {}

    /** Exits when the parent is gone. One that gets SIGKILL cannot stop this process, which would go on writing unseen. */
    static void follow() {
        DaemonThreads.of("parent", ParentProcess::exitAtEndOfInput).start();
    }

    private static void exitAtEndOfInput() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            System.err.println("lost the parent process: " + e.getMessage());
        }
        System.exit(1);
    }
}
