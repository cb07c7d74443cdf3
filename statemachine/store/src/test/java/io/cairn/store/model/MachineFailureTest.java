package io.cairn.store.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class MachineFailureTest {
    @Test
    void shouldNameTheApplicationsLineIfTheStackOverflowsInsideTheStore() {
        var overflow = new StackOverflowError();
        overflow.setStackTrace(new StackTraceElement[] {
            new StackTraceElement("org.rocksdb.Slice", "<init>", "Slice.java", 94),
            new StackTraceElement("io.cairn.store.View", "scan", "View.java", 50),
            new StackTraceElement("Shop", "query", "Shop.java", 17)
        });

        assertEquals("java.lang.StackOverflowError, at Shop.query(Shop.java:17)", MachineFailure.describe(overflow));
    }
}
