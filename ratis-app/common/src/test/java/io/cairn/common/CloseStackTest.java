package io.cairn.common;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CloseStackTest {
    @Test
    void shouldCloseEverythingOnceInReverseOrderDespiteFailures() {
        List<String> closed = new ArrayList<>();
        CloseStack stack = new CloseStack();
        stack.push(() -> closed.add("directory"));
        stack.push(() -> {
            throw new NoClassDefFoundError("an error");
        });
        stack.push(() -> closed.add("store"));
        stack.push(() -> {
            throw new IOException("an exception");
        });

        stack.close();
        stack.close();

        assertEquals(List.of("store", "directory"), closed);
    }
}
