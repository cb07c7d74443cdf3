package io.cairn.junit.examples;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;

/** The state machine of the README. */
public final class Tickets implements StateMachine {
    @Override
    public Bytes apply(Bytes concert, Transaction transaction) {
        Bytes sold = transaction.get(concert);
        long ticket = sold == null ? 1 : Long.parseLong(sold.text()) + 1;
        if (ticket > 100) {
            throw new Rejection("sold out");
        }
        transaction.put(concert, Bytes.utf8(String.valueOf(ticket)));
        transaction.append("sales", concert);
        return Bytes.utf8("ticket " + ticket);
    }
}
