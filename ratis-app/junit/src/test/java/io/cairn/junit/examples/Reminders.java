package io.cairn.junit.examples;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import java.time.Instant;
import java.util.Objects;

/** Accepts the command "TEXT SECONDS", and appends the text to the log "reminders" after that many seconds. */
final class Reminders implements StateMachine {
    @Override
    public Bytes apply(Bytes command, Transaction transaction) {
        String[] words = command.text().split(" ", -1);
        Bytes text = Bytes.utf8(words[0]);
        if (transaction.get(text) != null) {
            throw new Rejection(words[0] + " is pending");
        }
        Instant due = transaction.time().plusSeconds(Long.parseLong(words[1]));
        transaction.put(text, Bytes.utf8(due.toString()));
        transaction.schedule(text, due);
        return Bytes.EMPTY;
    }

    @Override
    public void onTimer(Bytes text, Transaction transaction) {
        transaction.delete(text);
        transaction.append("reminders", text);
    }

    @Override
    public Bytes query(Bytes text, Keys keys) {
        return Objects.requireNonNullElse(keys.get(text), Bytes.utf8("none"));
    }
}
