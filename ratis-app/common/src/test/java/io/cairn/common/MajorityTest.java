package io.cairn.common;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MajorityTest {
    @ParameterizedTest
    @CsvSource({"1, 1, 0", "2, 2, 0", "3, 2, 1", "4, 3, 1", "5, 3, 2", "6, 4, 2"})
    void shouldRequireMoreThanHalfOfTheVoters(int voters, int majority, int toleratedFailures) {
        assertEquals(majority, Majority.of(voters));
        assertTrue(Majority.isReached(majority, voters));
        assertFalse(Majority.isReached(majority - 1, voters));
        assertEquals(toleratedFailures, Majority.toleratedFailures(voters, voters));
        assertEquals(0, Majority.toleratedFailures(majority - 1, voters));
    }
}
