package io.cairn.junit.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.common.Bytes;
import io.cairn.junit.MachineTester;
import io.cairn.statemachine.Rejection;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RemindersTest {
    @Test
    void shouldRemindOnce() {
        try (MachineTester reminders = MachineTester.of(Reminders::new)) {
            reminders.submit("tea 180");
            assertThrows(Rejection.class, () -> reminders.submit("tea 5"));
            assertEquals("2020-01-01T00:03:00Z", reminders.query("tea"));

            reminders.advance(Duration.ofHours(1));
            assertEquals(List.of(Bytes.utf8("tea")), reminders.log("reminders"));
        }
    }
}
