import io.cairn.common.Bytes;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import java.time.Instant;

/**
 * Adds up its commands, and keeps a timer. It uses no library, because the cluster would store the library with the
 * code.
 */
public final class Sum implements StateMachine {
    private static final Bytes SUM = Bytes.utf8("sum");

    @Override
    public Bytes apply(Bytes command, Transaction transaction) {
        Bytes before = transaction.get(SUM);
        long sum = (before == null ? 0 : Long.parseLong(before.text())) + Long.parseLong(command.text());
        transaction.put(SUM, Bytes.utf8(String.valueOf(sum)));
        transaction.schedule(Bytes.utf8("later"), Instant.parse("2100-01-01T00:00:00Z"));
        return transaction.get(SUM);
    }
}
