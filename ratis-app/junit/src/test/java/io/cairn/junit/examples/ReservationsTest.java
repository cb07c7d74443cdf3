package io.cairn.junit.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.annotation.JsonAlias;
import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import io.cairn.json.JsonCommand;
import io.cairn.json.JsonQuery;
import io.cairn.json.JsonTimer;
import io.cairn.json.RecordCodec;
import io.cairn.json.TypedJsonMachine;
import io.cairn.junit.MachineTester;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.Transaction;
import io.cairn.statemachine.TypedKeys;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The examples of docs/guides/typed-machines.md and docs/guides/change-data.md. */
class ReservationsTest {
    /** The next version of {@link Reservations}, which has renamed a component and rewrites its keys. */
    public static final class Migrating extends TypedJsonMachine {
        static final TypedKeys<String, Holder> SEATS =
                new TypedKeys<>("seat/", Codec.STRING, RecordCodec.of(Holder.class));

        public Migrating() {
            super(StartMigration.class, Migrate.class, Expiry.class);
        }

        public record Holder(@JsonAlias("customer") String guest) {}

        public record Expiry(String seat) implements JsonTimer {
            @Override
            public void onTimer(Transaction transaction) {
                SEATS.delete(transaction, seat);
            }
        }

        public record StartMigration() implements JsonCommand<Void> {
            @Override
            public Void apply(Transaction transaction) {
                new Migrate("").schedule(transaction, transaction.time());
                return null;
            }
        }

        public record Migrate(String after) implements JsonTimer {
            @Override
            public void onTimer(Transaction transaction) {
                List<String> done = new ArrayList<>();
                SEATS.scanAfter(transaction, after, (seat, holder) -> {
                    SEATS.put(transaction, seat, holder);
                    return done.add(seat) && done.size() < 10;
                });
                if (done.size() == 10) {
                    new Migrate(done.get(9))
                            .schedule(transaction, transaction.time().plusMillis(10));
                }
            }
        }
    }

    @Test
    void shouldHoldSellAndExpireSeats() {
        try (MachineTester seats = MachineTester.of(Reservations::new)) {
            Instant until = seats.submit(new Reservations.Hold("1A", "ana"));
            assertEquals(seats.time().plusSeconds(300), until);
            assertEquals(
                    Optional.of("TAKEN"),
                    assertThrows(Rejection.class, () -> seats.submit(new Reservations.Hold("1A", "bo")))
                            .code());
            seats.submit(new Reservations.Hold("1B", "bo"));
            assertEquals("bo", seats.submit(new Reservations.Buy("1B")).customer());

            seats.advance(Duration.ofMinutes(5));

            assertEquals(List.of("1B"), seats.query(new Reservations.Held()));
            assertEquals(List.of("1A"), seats.log("expired", Codec.STRING));
        }
    }

    @Test
    void shouldReadAndMigrateTheDataOfTheOlderCode() {
        TypedKeys<String, String> stored = new TypedKeys<>("seat/", Codec.STRING, Codec.STRING);
        try (MachineTester seats = MachineTester.of(Reservations::new)) {
            IntStream.range(0, 25).forEach(seat -> seats.submit(new Reservations.Hold("" + seat, "ana")));

            seats.deploy(Migrating::new);
            assertEquals("ana", seats.get(Migrating.SEATS, "7").orElseThrow().guest());
            seats.submit(new Migrating.StartMigration());
            seats.advance(Duration.ofSeconds(1));

            IntStream.range(0, 25)
                    .forEach(seat -> assertEquals(Optional.of("{\"guest\":\"ana\"}"), seats.get(stored, "" + seat)));
        }
    }

    /** It has the same components as {@link Reservations.Expiry}. */
    public record Remind(String seat) implements JsonTimer {
        @Override
        public void onTimer(Transaction transaction) {
            transaction.append("reminded", Bytes.utf8(seat));
        }
    }

    public record RemindSoon(String seat) implements JsonCommand<Void> {
        @Override
        public Void apply(Transaction transaction) {
            new Remind(seat).schedule(transaction, transaction.time().plusSeconds(1));
            return null;
        }
    }

    /** It has the same components as {@link Reservations.Held}. */
    public record Sold() implements JsonQuery<List<String>> {
        @Override
        public List<String> query(Keys keys) {
            return List.of();
        }
    }

    public static final class Forgetful extends TypedJsonMachine {
        public Forgetful() {
            super(Reservations.Command.class, RemindSoon.class, Reservations.Held.class, Reservations.Expiry.class);
        }
    }

    public static final class Reminding extends TypedJsonMachine {
        public Reminding() {
            super(Reservations.Expiry.class, Remind.class);
        }
    }

    @Test
    void shouldNotTakeARecordThatTheConstructorLeavesOutForAnother() {
        try (MachineTester seats = MachineTester.of(Forgetful::new)) {
            seats.submit(new Reservations.Hold("1A", "ana"));
            seats.submit(new RemindSoon("1A"));
            assertThrows(Rejection.class, () -> seats.query(new Sold()));
            assertThrows(AssertionError.class, () -> seats.advance(Duration.ofSeconds(1)));
            assertEquals("[\"1A\"] [\"1A\"]", seats.query("{}") + " " + seats.query("{\"Held\": {}}"));

            seats.deploy(Reminding::new);

            assertEquals(List.of("1A"), seats.log("reminded", Codec.STRING));
            assertEquals(List.of(), seats.log("expired"));
        }
    }
}
