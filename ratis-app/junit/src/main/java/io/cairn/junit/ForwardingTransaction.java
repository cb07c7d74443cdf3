package io.cairn.junit;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.MutableKeys;
import io.cairn.statemachine.Transaction;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** A transaction that leaves the state machine's own keys to another object. */
abstract class ForwardingTransaction implements Transaction {
    abstract MutableKeys own();

    @Override
    public @Nullable Bytes get(Bytes key) {
        return own().get(key);
    }

    @Override
    public void scan(KeyRange range, BiPredicate<Bytes, Bytes> visitor) {
        own().scan(range, visitor);
    }

    @Override
    public void scanBackward(KeyRange range, BiPredicate<Bytes, Bytes> visitor) {
        own().scanBackward(range, visitor);
    }

    @Override
    public void put(Bytes key, Bytes value) {
        own().put(key, value);
    }

    @Override
    public void delete(Bytes key) {
        own().delete(key);
    }
}
