import io.cairn.common.Codec;
import io.cairn.json.JsonCommand;
import io.cairn.json.JsonQuery;
import io.cairn.json.TypedJsonMachine;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.Transaction;
import io.cairn.statemachine.TypedKeys;

/** Accounts that cannot be overdrawn. Run it with: scripts/start-cluster.sh --state-machine=conf/examples/Bank.java */
public final class Bank extends TypedJsonMachine {
    private static final TypedKeys<String, Long> BALANCES = new TypedKeys<>("", Codec.STRING, Codec.LONG);

    public Bank() {
        super(Command.class, Query.class);
    }

    public sealed interface Command extends JsonCommand<Balance> {}

    public record Deposit(String account, long amount) implements Command {
        public Balance apply(Transaction transaction) {
            transaction.append("ledger", encoded());
            return add(transaction, account, positive(amount));
        }
    }

    public record Transfer(String from, String to, long amount) implements Command {
        public Balance apply(Transaction transaction) {
            transaction.append("ledger", encoded());
            add(transaction, from, -positive(amount));
            add(transaction, to, amount);
            return new Query(from).query(transaction);
        }
    }

    public record Query(String account) implements JsonQuery<Balance> {
        public Balance query(Keys keys) {
            return new Balance(account, BALANCES.get(keys, account).orElse(0L));
        }
    }

    public record Balance(String account, long balance) {}

    private static Balance add(Transaction transaction, String account, long amount) {
        long before = BALANCES.get(transaction, account).orElse(0L);
        if (Math.addExact(before, amount) < 0) {
            throw new Rejection(account + " has only " + before);
        }
        BALANCES.put(transaction, account, before + amount);
        return new Balance(account, before + amount);
    }

    private static long positive(long amount) {
        if (amount < 1) {
            throw new Rejection("the amount must be positive");
        }
        return amount;
    }
}
