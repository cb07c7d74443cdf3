import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;

/** Sets a timer for each command, and counts the timers set and fired. A query names a counter: "set" or "fired". */
public final class Alarms implements StateMachine {
    private static final int DELAY_SECONDS = 5;

    @Override
    public Bytes apply(Bytes id, Transaction transaction) {
        transaction.schedule(id, transaction.time().plusSeconds(DELAY_SECONDS));
        return increment(Bytes.utf8("set"), transaction);
    }

    @Override
    public void onTimer(Bytes id, Transaction transaction) {
        increment(Bytes.utf8("fired"), transaction);
    }

    @Override
    public Bytes query(Bytes counter, Keys keys) {
        Bytes count = keys.get(counter);
        return count == null ? Codec.LONG.encode(0L) : count;
    }

    private Bytes increment(Bytes counter, Transaction transaction) {
        Bytes count = Codec.LONG.encode(Codec.LONG.decode(query(counter, transaction)) + 1);
        transaction.put(counter, count);
        return count;
    }
}
