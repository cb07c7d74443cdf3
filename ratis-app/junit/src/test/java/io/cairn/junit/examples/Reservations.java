package io.cairn.junit.examples;

import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import io.cairn.json.JsonCommand;
import io.cairn.json.JsonQuery;
import io.cairn.json.JsonTimer;
import io.cairn.json.RecordCodec;
import io.cairn.json.TypedJsonMachine;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.Transaction;
import io.cairn.statemachine.TypedKeys;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Seats that are held for five minutes. docs/guides/typed-machines.md shows this class. */
public final class Reservations extends TypedJsonMachine {
    static final TypedKeys<String, Holder> SEATS = new TypedKeys<>("seat/", Codec.STRING, RecordCodec.of(Holder.class));

    public Reservations() {
        super(Command.class, Held.class, Expiry.class);
    }

    public enum Code {
        TAKEN,
        NOT_HELD
    }

    public record Holder(String customer) {}

    public sealed interface Command {}

    public record Hold(String seat, String customer) implements Command, JsonCommand<Instant> {
        @Override
        public Instant apply(Transaction transaction) {
            if (SEATS.get(transaction, seat).isPresent()) {
                throw new Rejection(Code.TAKEN, "seat " + seat + " is taken");
            }
            Instant until = transaction.time().plusSeconds(300);
            SEATS.put(transaction, seat, new Holder(customer));
            new Expiry(seat).schedule(transaction, until);
            return until;
        }
    }

    public record Buy(String seat) implements Command, JsonCommand<Holder> {
        @Override
        public Holder apply(Transaction transaction) {
            new Expiry(seat).cancel(transaction);
            return SEATS.get(transaction, seat)
                    .orElseThrow(() -> new Rejection(Code.NOT_HELD, "hold " + seat + " first"));
        }
    }

    public record Held() implements JsonQuery<List<String>> {
        @Override
        public List<String> query(Keys keys) {
            List<String> seats = new ArrayList<>();
            SEATS.scan(keys, (seat, holder) -> seats.add(seat));
            return seats;
        }
    }

    public record Expiry(String seat) implements JsonTimer {
        @Override
        public void onTimer(Transaction transaction) {
            SEATS.delete(transaction, seat);
            transaction.append("expired", Bytes.utf8(seat));
        }
    }
}
