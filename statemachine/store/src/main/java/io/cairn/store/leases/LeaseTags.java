package io.cairn.store.leases;

import io.cairn.store.command.Tag;
import io.cairn.store.command.Tags;

/** The tags of the commands for leases. Never reuse a number. */
public final class LeaseTags {
    public static final Tags ALL = new Tags();

    static final Tag GRANT = ALL.add(7, in -> LeaseGrant.read(in, false));
    static final Tag REVOKE = ALL.add(8, LeaseRevoke::read);
    static final Tag EXPIRE = ALL.add(9, LeaseExpire::read);
    static final Tag GRANT_FOR_CURSORS = ALL.add(87, in -> LeaseGrant.read(in, true));

    private LeaseTags() {}
}
