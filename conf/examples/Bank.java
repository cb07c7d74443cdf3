import io.cairn.common.Bytes;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;

/** Accounts that cannot be overdrawn. Run it with: scripts/start-cluster.sh --state-machine=conf/examples/Bank.java */
public final class Bank implements StateMachine {
    @Override
    public Bytes apply(Bytes command, Transaction transaction) {
        String[] words = command.text().split(" ");
        if (command.text().matches("deposit \\w+ \\d{1,9}")) {
            add(transaction, words[1], Long.parseLong(words[2]));
        } else if (command.text().matches("transfer \\w+ \\w+ \\d{1,9}")) {
            add(transaction, words[1], -Long.parseLong(words[3]));
            add(transaction, words[2], Long.parseLong(words[3]));
        } else {
            throw new Rejection("expected 'deposit ACCOUNT AMOUNT' or 'transfer FROM TO AMOUNT'");
        }
        transaction.append("ledger", command);
        return Bytes.utf8(words[1] + " has " + balance(transaction, words[1]));
    }

    @Override
    public Bytes query(Bytes query, Keys keys) {
        if (!query.text().matches("balance \\w+")) {
            throw new Rejection("expected 'balance ACCOUNT'");
        }
        return Bytes.utf8(Long.toString(balance(keys, query.text().split(" ")[1])));
    }

    private static void add(Transaction transaction, String account, long amount) {
        long balance = balance(transaction, account);
        if (balance + amount < 0) {
            throw new Rejection(account + " has only " + balance);
        }
        transaction.put(Bytes.utf8(account), Bytes.utf8(Long.toString(balance + amount)));
    }

    private static long balance(Keys keys, String account) {
        Bytes balance = keys.get(Bytes.utf8(account));
        return balance == null ? 0 : Long.parseLong(balance.text());
    }
}
