package io.cairn.store.keys;

import io.cairn.store.command.Tag;
import io.cairn.store.command.Tags;

/** The tags of the commands for keys. Never reuse a number. */
public final class KeyTags {
    public static final Tags ALL = new Tags();

    static final Tag PUT = ALL.add(1, Put::read);
    static final Tag DELETE_RANGE = ALL.add(2, DeleteRange::read);
    static final Tag RANGE = ALL.add(3, Range::read);
    static final Tag TXN = ALL.add(4, Txn::read);
    static final Tag COMPACT = ALL.add(5, in -> new Compact(in.readVarint(), false));
    static final Tag AUTOMATIC_COMPACT = ALL.add(10, in -> new Compact(in.readVarint(), true));

    private KeyTags() {}
}
