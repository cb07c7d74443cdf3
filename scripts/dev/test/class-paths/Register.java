import io.cairn.common.Bytes;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;

/** A state machine whose query returns the last command. */
public final class Register implements StateMachine {
    private static final Bytes LAST = Bytes.utf8("last");

    @Override
    public Bytes apply(Bytes command, Transaction transaction) {
        transaction.put(LAST, command);
        return command;
    }

    @Override
    public Bytes query(Bytes query, Keys keys) {
        return keys.get(LAST);
    }
}
