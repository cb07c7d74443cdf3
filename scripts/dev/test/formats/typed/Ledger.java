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
import java.time.Month;
import java.util.Locale;

/**
 * The state machine in the saved data from 1.1.0 on. Its values and timers have the types that 1.1.0 stored differently
 * than later releases: a month, an enum with labels, and a record with a getter.
 */
public final class Ledger extends TypedJsonMachine {
    private static final Instant LATER = Instant.parse("2100-01-01T00:00:00Z");
    private static final TypedKeys<String, Account> ACCOUNTS =
            new TypedKeys<>("account/", Codec.STRING, RecordCodec.of(Account.class));
    private static final TypedKeys<String, Bill> BILLS = new TypedKeys<>("bill/", Codec.STRING, RecordCodec.of(Bill.class));

    public enum Tone {
        POLITE,
        FIRM;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public record Account(long balance) {}

    /** A value, and also the timer that reminds the account of it. */
    public record Bill(String account, Month month, Tone tone) implements JsonTimer {
        public boolean isFinal() {
            return tone == Tone.FIRM;
        }

        @Override
        public void onTimer(Transaction transaction) {
            transaction.append("reminders", Bytes.utf8(account));
        }
    }

    public record Check(String account) implements JsonTimer {
        @Override
        public void onTimer(Transaction transaction) {
            long balance = ACCOUNTS.get(transaction, account).orElseThrow().balance();
            transaction.append("audits", Bytes.utf8(account + " " + balance));
        }
    }

    public record Deposit(String account, long amount) implements JsonCommand<Long> {
        @Override
        public Long apply(Transaction transaction) {
            if (amount <= 0) {
                throw new Rejection("the amount must be positive");
            }
            long balance = Math.addExact(ACCOUNTS.get(transaction, account).map(Account::balance).orElse(0L), amount);
            ACCOUNTS.put(transaction, account, new Account(balance));
            transaction.shared().put(Bytes.utf8("balance/" + account), Bytes.utf8(Long.toString(balance)));
            transaction.append("deposits", Bytes.utf8(account + " " + amount));
            new Check(account).schedule(transaction, LATER);
            return balance;
        }
    }

    /** Schedules a timer that is due immediately. It fails if the account does not exist. */
    public record Audit(String account) implements JsonCommand<Boolean> {
        @Override
        public Boolean apply(Transaction transaction) {
            new Check(account).schedule(transaction, transaction.time());
            return true;
        }
    }

    public record Charge(String account) implements JsonCommand<Bill> {
        @Override
        public Bill apply(Transaction transaction) {
            Bill bill = new Bill(account, Month.MARCH, Tone.FIRM);
            BILLS.put(transaction, account, bill);
            bill.schedule(transaction, LATER);
            return bill;
        }
    }

    public record Pay(String account) implements JsonCommand<Bill> {
        @Override
        public Bill apply(Transaction transaction) {
            Bill bill = BILLS.get(transaction, account).orElseThrow();
            bill.cancel(transaction);
            return bill;
        }
    }

    public record Stall() implements JsonCommand<Void> {
        @Override
        public Void apply(Transaction transaction) {
            return apply(transaction);
        }
    }

    public record Show(String account) implements JsonQuery<Account> {
        @Override
        public Account query(Keys keys) {
            return ACCOUNTS.get(keys, account).orElseThrow();
        }
    }

    public Ledger() {
        super(Deposit.class, Audit.class, Charge.class, Pay.class, Stall.class, Show.class, Bill.class, Check.class);
    }
}
