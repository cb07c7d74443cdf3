package io.cairn.server.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NewApiTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "transaction.user()|",
                "transaction.shared().user()|MutableKeys.user",
                "transaction.hasRole(null)|Transaction.hasRole",
                "Tuple.of(1)|Tuple.of"
            })
    void shouldFindWhatTheLastReleaseLacks(String call, String expected, @TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("M.java"), """
                import io.cairn.common.*;
                import io.cairn.statemachine.*;

                public class M implements StateMachine {
                    public Bytes apply(Bytes command, Transaction transaction) {
                        return Bytes.utf8("" + %s);
                    }
                }
                """.formatted(call));

        assertThat(MachineFile.load(file).newApi()).isEqualTo(Optional.ofNullable(expected));
    }
}
