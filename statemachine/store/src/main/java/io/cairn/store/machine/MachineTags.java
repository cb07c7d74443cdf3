package io.cairn.store.machine;

import io.cairn.store.command.Tag;
import io.cairn.store.command.Tags;

/** The tags of the commands for the state machine. Never reuse a number. */
public final class MachineTags {
    public static final Tags ALL = new Tags();

    static final Tag COMMAND = ALL.add(12, in -> new MachineCommand(in.readBytes(), true));
    static final Tag COMMAND_WITHOUT_PUTS = ALL.add(13, in -> new MachineCommand(in.readBytes(), false));
    static final Tag UPGRADE = ALL.add(60, Upgrade::read);
    static final Tag SUBMIT = ALL.add(65, in -> new Submit(in.readBytes()));
    static final Tag SUBMIT_WITH_KEY = ALL.add(66, Submit::read);
    static final Tag SUBMIT_ALL = ALL.add(67, SubmitAll::read);
    static final Tag STORE_CODE = ALL.add(70, StoreCode::read);
    static final Tag ACTIVATE_CODE = ALL.add(71, ActivateCode::read);
    static final Tag SUSPEND = ALL.add(72, Suspend::read);
    static final Tag CHOOSE_COPY = ALL.add(73, ChooseCopy::read);
    static final Tag RESUME = ALL.add(74, Resume::read);
    static final Tag RETRY_TIMERS = ALL.add(75, in -> new ResolveFailedTimers(false));
    static final Tag DISCARD_TIMERS = ALL.add(76, in -> new ResolveFailedTimers(true));
    static final Tag IMPORT_KEYS = ALL.add(110, ImportKeys::read);

    private MachineTags() {}
}
