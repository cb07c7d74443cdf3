package io.cairn.server.machine;

import io.cairn.protocol.MachineReport;
import io.cairn.server.rpc.MachineStateException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.LongFunction;

/**
 * The oldest Java release that can load the classes of a state machine. All members run the same class files, and a
 * member that cannot load them stops.
 *
 * @param number the release, such as 17
 */
record JavaRelease(int number) {
    /** The offset of the major version in a class file (JVMS 4.1). */
    private static final int MAJOR_VERSION_OFFSET = 6;

    /** A class file's major version is its Java release plus this number. */
    private static final int MAJOR_VERSION_BASE = 44;

    /**
     * Returns the release that a jar needs. Classes that are too new even for this JVM are ignored, because libraries
     * contain optional classes for newer releases.
     */
    static JavaRelease of(MachineJar jar) {
        return new JavaRelease(jar.files().entrySet().stream()
                .filter(file -> MachineJar.isClass(file.getKey()))
                .map(file -> ByteBuffer.wrap(file.getValue()))
                .filter(content -> content.limit() >= MAJOR_VERSION_OFFSET + Short.BYTES)
                .mapToInt(content -> content.getShort(MAJOR_VERSION_OFFSET) - MAJOR_VERSION_BASE)
                .filter(release -> release <= Runtime.version().feature())
                .max()
                .orElse(0));
    }

    /** @throws MachineStateException if a member reports an older release */
    void requireOn(Map<Long, MachineReport> reports, LongFunction<String> names) {
        reports.forEach((member, report) -> {
            int theirs = report.getJavaRelease();
            if (theirs < number) {
                throw new MachineStateException("the code needs Java " + number + ", but " + names.apply(member)
                        + " runs Java " + theirs + "; upgrade that member, or build the code with --release " + theirs);
            }
        });
    }
}
