package io.cairn.chaos.check;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.KeyValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The contents of the store at one point in time. */
interface ModelState {
    /** Returns the key and its value, or null if the key does not exist. */
    @Nullable
    KeyValue get(ByteString key);

    /** Returns the keys in the range, in ascending order. */
    List<KeyValue> in(ModelRange range);
}
