import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import io.cairn.json.JsonCodec;
import io.cairn.json.JsonMachine;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.Transaction;

/** Accounts that cannot be overdrawn. Run it with: scripts/start-cluster.sh --state-machine=conf/examples/Bank.java */
public final class Bank extends JsonMachine<Bank.Command, Bank.Query> {
    public sealed interface Command {
        long amount();
    }

    public record Deposit(String account, long amount) implements Command {}

    public record Transfer(String from, String to, long amount) implements Command {}

    public record Query(String account) {}

    public record Balance(String account, long balance) {}

    public static final Codec<Command> COMMANDS = JsonCodec.of(Command.class);

    public Bank() {
        super(Command.class, Query.class);
    }

    @Override
    protected Balance apply(Command command, Transaction transaction) {
        if (command.amount() < 1) {
            throw new Rejection("the amount must be positive");
        }
        transaction.append("ledger", COMMANDS.encode(command));
        if (command instanceof Transfer transfer) {
            add(transaction, transfer.from(), -transfer.amount());
            add(transaction, transfer.to(), transfer.amount());
            return balance(transaction, transfer.from());
        }
        return add(transaction, ((Deposit) command).account(), command.amount());
    }

    @Override
    protected Balance query(Query query, Keys keys) {
        return balance(keys, query.account());
    }

    private static Balance add(Transaction transaction, String account, long amount) {
        long before = balance(transaction, account).balance();
        long after = Math.addExact(before, amount);
        if (after < 0) {
            throw new Rejection(account + " has only " + before);
        }
        transaction.put(Bytes.utf8(account), Codec.LONG.encode(after));
        return new Balance(account, after);
    }

    private static Balance balance(Keys keys, String account) {
        Bytes stored = keys.get(Bytes.utf8(account));
        return new Balance(account, stored == null ? 0 : Codec.LONG.decode(stored));
    }
}
