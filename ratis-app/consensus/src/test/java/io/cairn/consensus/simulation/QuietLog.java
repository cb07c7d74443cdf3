package io.cairn.consensus.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/** Disables Cairn's logging during a test class. Thousands of runs would write gigabytes. */
public final class QuietLog implements BeforeAllCallback, AfterAllCallback {
    private final Logger cairn = (Logger) LoggerFactory.getLogger("io.cairn");
    private Level before;

    @Override
    public void beforeAll(ExtensionContext context) {
        before = cairn.getLevel();
        cairn.setLevel(Level.OFF);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        cairn.setLevel(before);
    }
}
