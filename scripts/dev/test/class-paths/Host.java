import java.util.Objects;

/** An application's use of its own libraries, which Cairn must not break. */
interface Host {
    /** @param endpoint the endpoint of a running peer */
    void run(String endpoint) throws Exception;

    static Host named(String name) throws ReflectiveOperationException {
        return (Host) Class.forName(name).getDeclaredConstructor().newInstance();
    }

    static void check(Object expected, Object actual) {
        if (!Objects.equals(expected, actual)) {
            throw new AssertionError("expected " + expected + ", but got " + actual);
        }
    }

    interface Probe {
        void run() throws Exception;
    }

    /** Runs the probe and always exits the JVM, because some libraries leave threads running. */
    static void exitAfter(Probe probe) {
        try {
            probe.run();
            System.exit(0);
        } catch (Throwable failure) {
            System.err.print("FAILED: ");
            failure.printStackTrace();
            System.exit(1);
        }
    }
}
