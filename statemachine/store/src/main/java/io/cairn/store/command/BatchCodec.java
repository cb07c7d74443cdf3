package io.cairn.store.command;

import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.ClusterCommand.AddMember;
import io.cairn.store.command.ClusterCommand.ReportCheck;
import io.cairn.store.command.ClusterCommand.UpdateMember;
import io.cairn.store.command.Command.MachineCommand;
import io.cairn.store.command.Command.PublishMember;
import io.cairn.store.command.Command.SessionWrite;
import io.cairn.store.command.Command.UserCommand;
import io.cairn.store.command.Operation.Compare;
import io.cairn.store.command.Operation.DeleteRange;
import io.cairn.store.command.Operation.Put;
import io.cairn.store.command.Operation.Range;
import io.cairn.store.command.Operation.Txn;
import io.cairn.store.model.ByteReader;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The encoding of a batch in the Raft log.
 *
 * <pre>
 * batch    = version:byte origin:fixed64 incarnation:varint nonce:fixed64 sequence:varint count:varint command*
 * command  = 1 put | 2 deleteRange | 4 txn | 5 revision:varint | 6 publish           (tag byte first)
 *          | 7 grant | 8 revoke | 9 expire
 *          | 10 revision:varint | 11 user password:fixed64 command      (tag 11 cannot be nested)
 *          | 12 body | 13 body                                  (13 must not add data)
 *          | 14 member:fixed64 bytes:varint
 *          | 50 nonce:fixed64 | 51 slot:varint nonce:fixed64 sequence:varint operation      (not a range read)
 *          | 52 as 51, for a pipelined write
 *          | 20..28, 40, 41: see AuthCodec | 30..38, 90..92: see ClusterCodec
 *          | 60 upgrade | 61 | 68 | 69 millis:varint | 62..67, 80..84 as operations
 *          | 70..76: see MachineControlCodec
 * operation= 1 put | 2 deleteRange | 3 range | 4 txn
 *          | 62..64, 80..84: see LogCodec | 65 body
 *          | 66 body key | 67 count (body key)*              (no 67 in a txn)
 * upgrade  = cluster:varint machine:varint name?              (no name after machine version 0)
 * put      = flags:byte key value lease:varint           flags: 1 prevKv, 2 ignoreValue, 4 ignoreLease
 * delete   = flags:byte keys                             flags: 1 prevKv
 * range    = flags:byte keys limit revision order:byte target:byte minMod maxMod minCreate maxCreate
 *                                                        flags: 1 keysOnly, 2 countOnly; numbers: varints
 * txn      = count compare* count operation* count operation*
 * compare  = keys result:byte target:byte number:varint value
 * publish  = id:fixed64 name count peerUrl* count clientUrl*
 * grant    = id:fixed64 ttl:varint
 * revoke   = id:fixed64
 * expire   = id:fixed64 granted:varint term:varint
 * keys     = 0 key | 1 start end | 2 start               (2: no end)
 * </pre>
 *
 * Byte strings and UTF-8 texts have a varint length before them; enum codes are ordinals, so constants
 * may only be appended. A new feature gets a new tag, flag, code or version, which older builds reject.
 * Stateless and thread-safe.
 */
public final class BatchCodec {
    /**
     * The maximum nesting depth of transactions. It is bounded because decoding and executing each level uses stack
     * space. etcd's limit of 128 operations per path allows 128 nested txns, plus an empty innermost one.
     */
    public static final int MAX_TXN_DEPTH = 129;

    static final int VERSION = 1;

    /** Upper bound on the tag, flags, lengths and numbers of one command or operation; see {@link #encodedSize}. */
    private static final long COMMAND_OVERHEAD = 96;

    private BatchCodec() {}

    /**
     * Encodes a batch.
     *
     * @throws IllegalArgumentException for transactions nested deeper than {@link #MAX_TXN_DEPTH}
     */
    public static byte[] encode(Batch batch) {
        return new BatchEncoder().encode(batch);
    }

    public static Batch decode(byte[] bytes) throws MalformedBatchException {
        return decode(ByteBuffer.wrap(bytes));
    }

    /**
     * Reads the buffer to its limit.
     *
     * @throws UnknownCommandException for a version or tag of a newer build
     * @throws MalformedBatchException for any other input that {@link #encode} cannot have produced
     */
    public static Batch decode(ByteBuffer buffer) throws MalformedBatchException {
        try {
            return new BatchDecoder(new ByteReader(buffer)).decode();
        } catch (BufferUnderflowException e) {
            throw new MalformedBatchException("batch is truncated", e);
        } catch (IllegalArgumentException e) {
            throw new MalformedBatchException("malformed batch: " + e.getMessage(), e);
        }
    }

    /** Returns an upper bound on a command's encoded size, without encoding it. The bound is close for large values. */
    public static long encodedSize(Command command) {
        if (command instanceof Operation operation) {
            return sizeOf(operation);
        }
        if (command instanceof PublishMember member) {
            return COMMAND_OVERHEAD
                    + sizeOf(List.of(member.name()))
                    + sizeOf(member.peerUrls())
                    + sizeOf(member.clientUrls());
        }
        if (command instanceof AddMember add) {
            return COMMAND_OVERHEAD + sizeOf(add.peerUrls()) + sizeOf(List.of(add.name()));
        }
        if (command instanceof UpdateMember update) {
            return COMMAND_OVERHEAD + sizeOf(update.peerUrls());
        }
        if (command instanceof ReportCheck check) {
            return COMMAND_OVERHEAD + sizeOf(List.of(check.report().note()));
        }
        if (command instanceof MachineCommand own) {
            return COMMAND_OVERHEAD + own.body().length();
        }
        if (command instanceof SessionWrite sessionWrite) {
            return COMMAND_OVERHEAD + encodedSize(sessionWrite.write());
        }
        if (command instanceof Command.Upgrade upgrade && upgrade.machine() != null) {
            return COMMAND_OVERHEAD + sizeOf(List.of(upgrade.machine().name()));
        }
        if (command instanceof MachineControl control) {
            return MachineControlCodec.size(control);
        }
        if (command instanceof AuthCommand auth) {
            return AuthCodec.size(auth);
        }
        if (command instanceof UserCommand userCommand) {
            return COMMAND_OVERHEAD + sizeOf(List.of(userCommand.by().user())) + encodedSize(userCommand.command());
        }
        return COMMAND_OVERHEAD;
    }

    private static long sizeOf(Operation operation) {
        if (operation instanceof Put put) {
            return COMMAND_OVERHEAD + put.key().length() + put.value().length();
        }
        if (operation instanceof DeleteRange delete) {
            return COMMAND_OVERHEAD + delete.range().start().length() + endLength(delete.range());
        }
        if (operation instanceof Range range) {
            return COMMAND_OVERHEAD + range.range().start().length() + endLength(range.range());
        }
        if (operation instanceof Operation.LogWrite write) {
            long records = write instanceof Operation.Append append
                    ? append.records().size() + 3L * append.key().length()
                    : 0;
            return COMMAND_OVERHEAD + sizeOf(List.of(write.log())) + records;
        }
        if (operation instanceof Operation.CursorWrite write) {
            return COMMAND_OVERHEAD
                    + sizeOf(
                            List.of(write.cursor().logs().text(), write.cursor().name()));
        }
        if (operation instanceof Operation.Submit submit) {
            return COMMAND_OVERHEAD + submit.body().length() + 3L * submit.key().length();
        }
        if (operation instanceof Operation.SubmitAll all) {
            return COMMAND_OVERHEAD
                    + all.commands().stream().mapToLong(BatchCodec::sizeOf).sum();
        }
        Txn txn = (Txn) operation;
        long size = COMMAND_OVERHEAD;
        for (Compare compare : txn.compares()) {
            size += COMMAND_OVERHEAD + compare.range().start().length() + endLength(compare.range());
            size += compare.value().length();
        }
        for (Operation inner : txn.success()) {
            size += sizeOf(inner);
        }
        for (Operation inner : txn.failure()) {
            size += sizeOf(inner);
        }
        return size;
    }

    /**
     * Returns the encoded length of a range's end. A single-key range is encoded without its end, so that a request for
     * a key of 1 MiB does not count as 2 MiB.
     */
    private static long endLength(KeyRange range) {
        return range.end() == null || range.isSingle() ? 0 : range.end().length();
    }

    /** Returns an upper bound on the encoded size of the texts. A character takes at most three bytes of UTF-8. */
    private static long sizeOf(List<String> texts) {
        return texts.stream().mapToLong(text -> 10L + 3L * text.length()).sum();
    }

    /**
     * A truncated or garbled batch. The leader rejects it when another peer proposes it; at apply time it causes a
     * {@link io.cairn.store.model.FaultException}.
     */
    public static sealed class MalformedBatchException extends Exception permits UnknownCommandException {
        private static final long serialVersionUID = 1L;

        MalformedBatchException(String message) {
            super(message);
        }

        MalformedBatchException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /**
     * A batch from a newer peer, with a format version or tag unknown to this build. Such a batch must never be
     * skipped.
     */
    public static final class UnknownCommandException extends MalformedBatchException {
        private static final long serialVersionUID = 1L;

        UnknownCommandException(String message) {
            super(message);
        }
    }
}
