package io.cairn.statemachine;

import io.cairn.common.Bytes;
import io.cairn.common.Preview;
import java.util.ArrayList;
import java.util.List;

/**
 * Read and write access to keys during a command. The command sees its own writes immediately. Other readers see them
 * after the command has returned.
 */
public interface MutableKeys extends Keys {
    /**
     * Writes a key.
     *
     * @throws IllegalArgumentException if the key is empty
     */
    void put(Bytes key, Bytes value);

    /** Deletes a key if it exists. */
    void delete(Bytes key);

    /**
     * Deletes all keys of a range, and returns their number. The keys count against the command's limits on reads and
     * changes, so delete a large range in parts, for example from a timer.
     */
    @Preview
    default long deleteRange(KeyRange range) {
        List<Bytes> keys = new ArrayList<>();
        scan(range, (key, _) -> keys.add(key));
        keys.forEach(this::delete);
        return keys.size();
    }
}
