package io.cairn.server.budget;

import java.nio.file.Path;

/** Budgets for tests. Spool files have no names, so they need no directory of their own. */
public final class TestBudgets {
    public static final SpoolDisk DISK =
            new SpoolDisk(Path.of(System.getProperty("java.io.tmpdir")), used -> Long.MAX_VALUE / 4);

    private TestBudgets() {}

    /** Returns budgets that are too large to affect a test. */
    public static PortBudgets ample() {
        return of(256 << 20, 256 << 20, 256 << 20);
    }

    public static PortBudgets of(long connections, long requests, long responses) {
        return new PortBudgets("client", new PortBudgets.Sizes(connections, requests, responses), DISK);
    }

    public static PortBudgets withDisk(long responses, long diskBytes) {
        SpoolDisk disk = new SpoolDisk(DISK.directory(), used -> diskBytes);
        return new PortBudgets("client", new PortBudgets.Sizes(4 << 20, 8 << 20, responses), disk);
    }
}
