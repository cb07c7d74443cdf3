package io.cairn.chaos.cluster;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;

/**
 * The state machine that peers run under chaos. Each successful command and each fired timer is a step. The state
 * machine counts the steps in a key of its own, and appends each step to a log called the journal. A step's number must
 * therefore equal its position in the journal. Each run has its own journal.
 *
 * <pre>
 * JOURNAL step ID                    returns the step's number, as all commands do
 * JOURNAL schedule ID TIMER MILLIS   the timer's step is "JOURNAL fired TIMER"
 * JOURNAL cancel ID TIMER
 * JOURNAL reject ID                  makes its changes and throws a Rejection, whose reason is the command
 * JOURNAL fail ID                    the same, with another exception
 * </pre>
 *
 * <p>The query is the journal's name, and returns the next step's number. The peers' jar holds only this class file,
 * and in a strict build a file named {@value #STRICT}. A strict build rejects every cancel command. If a peer replays a
 * cancel with a different build than the one that first ran it, the numbers of all later steps change.
 */
public final class JournalMachine implements StateMachine {
    public static final String STEP = "step";
    public static final String SCHEDULE = "schedule";
    public static final String CANCEL = "cancel";
    public static final String REJECT = "reject";
    public static final String FAIL = "fail";
    public static final String FIRED = "fired";

    static final String STRICT = "strict-journal";

    private final boolean strict = JournalMachine.class.getResource("/" + STRICT) != null;

    @Override
    public Bytes apply(Bytes command, Transaction transaction) {
        String[] words = command.text().split(" ", -1);
        Bytes number = step(words[0], command.text(), transaction);
        switch (words[1]) {
            case SCHEDULE ->
                transaction.schedule(timer(words), transaction.time().plusMillis(Long.parseLong(words[4])));
            case CANCEL -> {
                if (strict) {
                    throw new Rejection(command.text());
                }
                transaction.cancel(timer(words));
            }
            case REJECT -> throw new Rejection(command.text());
            case FAIL -> throw new IllegalStateException(command.text());
            default -> {}
        }
        return number;
    }

    /** Returns the ID of the command's timer, which is also the record that the timer appends when it fires. */
    private static Bytes timer(String[] command) {
        return Bytes.utf8(command[0] + " " + FIRED + " " + command[3]);
    }

    @Override
    public void onTimer(Bytes id, Transaction transaction) {
        step(id.text().split(" ", -1)[0], id.text(), transaction);
    }

    private Bytes step(String journal, String record, Transaction transaction) {
        Bytes number = query(Bytes.utf8(journal), transaction);
        transaction.put(Bytes.utf8(journal), Bytes.utf8(Long.toString(Long.parseLong(number.text()) + 1)));
        transaction.append(journal, Bytes.utf8(record));
        return number;
    }

    @Override
    public Bytes query(Bytes journal, Keys keys) {
        Bytes next = keys.get(journal);
        return next == null ? Bytes.utf8("1") : next;
    }
}
