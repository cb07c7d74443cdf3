import io.cairn.common.Bytes;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;

/** The state machine of "bench.sh jobs". A command increments the counter that it names, and a query reads it. */
public final class Counters implements StateMachine {
    @Override
    public Bytes apply(Bytes command, Transaction transaction) {
        Bytes next = Bytes.utf8(Long.toString(Long.parseLong(query(command, transaction).text()) + 1));
        transaction.put(command, next);
        return next;
    }

    @Override
    public Bytes query(Bytes query, Keys keys) {
        Bytes count = keys.get(query);
        return count == null ? Bytes.utf8("0") : count;
    }
}
