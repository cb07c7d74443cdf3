package io.cairn.store.command;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.BatchCodec.UnknownCommandException;
import io.cairn.store.command.Command.Compact;
import io.cairn.store.command.Command.LeaseExpire;
import io.cairn.store.command.Command.LeaseGrant;
import io.cairn.store.command.Command.LeaseRevoke;
import io.cairn.store.command.Command.MachineCommand;
import io.cairn.store.command.Command.OpenSession;
import io.cairn.store.command.Command.PublishEntryLimit;
import io.cairn.store.command.Command.PublishMember;
import io.cairn.store.command.Command.RequestId;
import io.cairn.store.command.Command.SessionWrite;
import io.cairn.store.command.Command.UserCommand;
import io.cairn.store.command.Operation.Compare;
import io.cairn.store.command.Operation.DeleteRange;
import io.cairn.store.command.Operation.Put;
import io.cairn.store.command.Operation.Range;
import io.cairn.store.command.Operation.Txn;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.Principal;
import java.util.ArrayList;
import java.util.List;

/** Reads what {@link BatchEncoder} wrote; propagates the reader's exceptions on truncated or malformed input. */
final class BatchDecoder {
    private static final Range.Order[] ORDERS = Range.Order.values();
    private static final Range.Target[] RANGE_TARGETS = Range.Target.values();
    private static final Compare.Result[] RESULTS = Compare.Result.values();
    private static final Compare.Target[] COMPARE_TARGETS = Compare.Target.values();

    private final ByteReader in;

    BatchDecoder(ByteReader in) {
        this.in = in;
    }

    Batch decode() throws UnknownCommandException {
        int version = in.readByte();
        if (version != BatchCodec.VERSION) {
            throw new UnknownCommandException(
                    "batch of format version " + version + "; this build knows " + BatchCodec.VERSION);
        }
        long origin = in.readFixed64();
        long incarnation = in.readVarint();
        long nonce = in.readFixed64();
        long sequence = in.readVarint();
        int count = in.readCount();
        List<Command> commands = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            commands.add(command());
        }
        if (in.remaining() > 0) {
            throw new IllegalArgumentException(in.remaining() + " bytes after the last command");
        }
        return new Batch(origin, incarnation, nonce, sequence, commands);
    }

    private Command command() throws UnknownCommandException {
        int tag = in.readByte();
        if (tag != Tag.USER_COMMAND) {
            return command(tag);
        }
        Principal by = new Principal(in.readText(), in.readFixed64());
        return new UserCommand(by, command(in.readByte()));
    }

    private Command command(int tag) throws UnknownCommandException {
        return switch (tag) {
            case Tag.PUT -> put();
            case Tag.DELETE_RANGE -> deleteRange();
            case Tag.TXN -> txn(1);
            case Tag.COMPACT -> new Compact(in.readVarint());
            case Tag.AUTOMATIC_COMPACT -> new Compact(in.readVarint(), true);
            case Tag.PUBLISH_MEMBER ->
                new PublishMember(in.readFixed64(), in.readText(), in.readTexts(), in.readTexts());
            case Tag.LEASE_GRANT, Tag.LEASE_GRANT_FOR_CURSORS ->
                new LeaseGrant(in.readFixed64(), in.readVarint(), tag != Tag.LEASE_GRANT);
            case Tag.LEASE_REVOKE -> new LeaseRevoke(in.readFixed64());
            case Tag.LEASE_EXPIRE -> new LeaseExpire(in.readFixed64(), in.readVarint(), in.readVarint());
            case Tag.MACHINE_COMMAND -> new MachineCommand(in.readBytes());
            case Tag.MACHINE_COMMAND_WITHOUT_PUTS -> new MachineCommand(in.readBytes(), false);
            case Tag.PUBLISH_ENTRY_LIMIT -> new PublishEntryLimit(in.readFixed64(), in.readVarint());
            case Tag.OPEN_SESSION -> new OpenSession(in.readFixed64());
            case Tag.SESSION_WRITE -> sessionWrite(false);
            case Tag.PIPELINED_SESSION_WRITE -> sessionWrite(true);

            case Tag.SUBMIT -> new Operation.Submit(in.readBytes());
            case Tag.SUBMIT_WITH_KEY -> submitWithKey();
            case Tag.SUBMIT_ALL -> submitAll();
            case Tag.TICK -> new Command.Tick();
            case Tag.RELEASE_HOLD -> new Command.ReleaseHold();
            case Tag.RETAIN_IDEMPOTENCY_KEYS -> new Command.RetainIdempotencyKeys(in.readVarint());
            case Tag.UPGRADE -> upgrade();
            default -> other(tag);
        };
    }

    private Command sessionWrite(boolean pipelined) throws UnknownCommandException {
        RequestId id = new RequestId(in.readVarint(), in.readFixed64(), in.readVarint(), pipelined);
        if (operation(0) instanceof Command write) {
            return new SessionWrite(id, write);
        }
        throw new UnknownCommandException("a read in a session");
    }

    private Command other(int tag) throws UnknownCommandException {
        if (LogCodec.read(tag, in) instanceof Command write) {
            return write;
        }
        AuthCommand auth = AuthCodec.read(tag, in);
        if (auth != null) {
            return auth;
        }
        MachineControl control = MachineControlCodec.read(tag, in);
        if (control != null) {
            return control;
        }
        ClusterCommand cluster = ClusterCodec.read(tag, in);
        if (cluster == null) {
            throw new UnknownCommandException("command with unknown tag " + tag);
        }
        return cluster;
    }

    private Operation operation(int depth) throws UnknownCommandException {
        int tag = in.readByte();
        return switch (tag) {
            case Tag.PUT -> put();
            case Tag.DELETE_RANGE -> deleteRange();
            case Tag.RANGE -> range();
            case Tag.TXN -> txn(depth + 1);

            case Tag.SUBMIT -> new Operation.Submit(in.readBytes());
            case Tag.SUBMIT_WITH_KEY -> submitWithKey();
            case Tag.SUBMIT_ALL -> {
                if (depth > 0) {
                    throw new UnknownCommandException("separate commands in a transaction");
                }
                yield submitAll();
            }
            default -> logOperation(tag);
        };
    }

    private Operation.Submit submitWithKey() {
        return new Operation.Submit(in.readBytes(), in.readText());
    }

    private Operation.SubmitAll submitAll() {
        return new Operation.SubmitAll(in.readList(this::submitWithKey));
    }

    private Command upgrade() throws UnknownCommandException {
        long version = in.readVarint();
        if (version > ClusterVersion.latest()) {
            throw new UnknownCommandException(
                    "upgrade to cluster version " + version + "; this build knows " + ClusterVersion.latest());
        }
        return new Command.Upgrade((int) version, Versions.Machine.read(in));
    }

    private Operation logOperation(int tag) throws UnknownCommandException {
        Operation operation = LogCodec.read(tag, in);
        if (operation == null) {
            throw new UnknownCommandException("operation with unknown tag " + tag);
        }
        return operation;
    }

    private Put put() throws UnknownCommandException {
        int flags = Tag.readFlags(in, Tag.PREV_KV | Tag.IGNORE_VALUE | Tag.IGNORE_LEASE);
        return new Put(
                in.readBytes(),
                in.readBytes(),
                in.readVarint(),
                (flags & Tag.PREV_KV) != 0,
                (flags & Tag.IGNORE_VALUE) != 0,
                (flags & Tag.IGNORE_LEASE) != 0);
    }

    private DeleteRange deleteRange() throws UnknownCommandException {
        int flags = Tag.readFlags(in, Tag.PREV_KV);
        return new DeleteRange(keyRange(), flags != 0);
    }

    private Range range() throws UnknownCommandException {
        int flags = Tag.readFlags(in, Tag.KEYS_ONLY | Tag.COUNT_ONLY);
        return new Range(
                keyRange(),
                in.readVarint(),
                in.readVarint(),
                Tag.readConstant(in, ORDERS, "code"),
                Tag.readConstant(in, RANGE_TARGETS, "code"),
                (flags & Tag.KEYS_ONLY) != 0,
                (flags & Tag.COUNT_ONLY) != 0,
                in.readVarint(),
                in.readVarint(),
                in.readVarint(),
                in.readVarint());
    }

    private Txn txn(int depth) throws UnknownCommandException {
        if (depth > BatchCodec.MAX_TXN_DEPTH) {
            throw new IllegalArgumentException("transactions nested deeper than " + BatchCodec.MAX_TXN_DEPTH);
        }
        int count = in.readCount();
        List<Compare> compares = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            compares.add(new Compare(
                    keyRange(),
                    Tag.readConstant(in, RESULTS, "code"),
                    Tag.readConstant(in, COMPARE_TARGETS, "code"),
                    in.readVarint(),
                    in.readBytes()));
        }
        return new Txn(compares, operations(depth), operations(depth));
    }

    private List<Operation> operations(int depth) throws UnknownCommandException {
        int count = in.readCount();
        List<Operation> operations = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            operations.add(operation(depth));
        }
        return operations;
    }

    private KeyRange keyRange() throws UnknownCommandException {
        int kind = in.readByte();
        Bytes start = in.readBytes();
        return switch (kind) {
            case Tag.SINGLE_KEY -> KeyRange.single(start);
            case Tag.HALF_OPEN -> new KeyRange(start, in.readBytes());
            case Tag.OPEN_END -> new KeyRange(start, null);
            default -> throw new UnknownCommandException("range of unknown kind " + kind);
        };
    }
}
