package io.cairn.conformance;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** Base for tests that run the real etcdctl against both servers. The servers are shared within a test class. */
abstract class WithEtcdctl {
    @TempDir
    static Path directory;

    static EtcdctlBoth both;

    @BeforeAll
    static void start() throws IOException {
        both = new EtcdctlBoth(directory);
    }

    @AfterAll
    static void stop() {
        both.close();
    }
}
