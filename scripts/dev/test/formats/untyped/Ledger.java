import io.cairn.common.Bytes;
import io.cairn.json.JsonCodec;
import io.cairn.json.JsonMachine;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.Transaction;
import java.time.Instant;

/** The first state machine in the saved data of the 1.x releases. It compiles only against those releases. */
public final class Ledger extends JsonMachine<Ledger.Command, Ledger.Query> {
    private static final JsonCodec<Account> ACCOUNTS = JsonCodec.of(Account.class);

    public record Account(long balance) {}

    public sealed interface Command {}

    public record Deposit(String account, long amount) implements Command {}

    /** Schedules a timer that is due immediately. It fails if the account does not exist. */
    public record Audit(String account) implements Command {}

    public record Stall() implements Command {}

    public sealed interface Query {}

    public record Show(String account) implements Query {}

    public Ledger() {
        super(Command.class, Query.class);
    }

    @Override
    protected Object apply(Command command, Transaction transaction) {
        if (command instanceof Deposit deposit) {
            return deposit(deposit, transaction);
        }
        if (command instanceof Audit audit) {
            transaction.schedule(timer("Check", audit.account()), transaction.time());
            return true;
        }
        return apply(command, transaction);
    }

    private static long deposit(Deposit deposit, Transaction transaction) {
        if (deposit.amount() <= 0) {
            throw new Rejection("the amount must be positive");
        }
        Bytes key = key(deposit.account());
        Bytes stored = transaction.get(key);
        long balance = Math.addExact(stored == null ? 0 : ACCOUNTS.decode(stored).balance(), deposit.amount());
        transaction.put(key, ACCOUNTS.encode(new Account(balance)));
        transaction.shared().put(Bytes.utf8("balance/" + deposit.account()), Bytes.utf8(Long.toString(balance)));
        transaction.append("deposits", Bytes.utf8(deposit.account() + " " + deposit.amount()));
        transaction.schedule(timer("Check", deposit.account()), Instant.parse("2100-01-01T00:00:00Z"));
        return balance;
    }

    @Override
    protected Object query(Query query, Keys keys) {
        return ACCOUNTS.decode(keys.get(key(((Show) query).account())));
    }

    @Override
    public void onTimer(Bytes id, Transaction transaction) {
        String account = id.text().split("\"")[5];
        transaction.append("audits", Bytes.utf8(account + " " + ACCOUNTS.decode(transaction.get(key(account))).balance()));
    }

    private static Bytes key(String account) {
        return Bytes.utf8("account/" + account);
    }

    /** Returns an ID that the typed state machine can read after it has replaced this one. */
    private static Bytes timer(String name, String account) {
        return Bytes.utf8("{\"" + name + "\":{\"account\":\"" + account + "\"}}");
    }
}
