package io.cairn.store.sessions;

import io.cairn.store.command.Tag;
import io.cairn.store.command.Tags;

/** The tags of the commands for sessions and idempotency keys. Never reuse a number. */
public final class SessionTags {
    public static final Tags ALL = new Tags();

    static final Tag OPEN_SESSION = ALL.add(50, OpenSession::read);
    static final Tag WRITE_ALL = ALL.add(53, WriteAll::read);
    static final Tag RETAIN_IDEMPOTENCY_KEYS = ALL.add(69, RetainIdempotencyKeys::read);
    static final Tag FORGET_RESULTS = ALL.add(109, _ -> new ForgetResults());

    private SessionTags() {}
}
