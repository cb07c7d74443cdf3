package io.cairn.store.batch;

import io.cairn.store.cluster.ClusterTags;
import io.cairn.store.command.Batch;
import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Envelope;
import io.cairn.store.command.MalformedBatchException;
import io.cairn.store.command.Operation;
import io.cairn.store.command.RequestId;
import io.cairn.store.command.Tags;
import io.cairn.store.command.UnknownCommandException;
import io.cairn.store.keys.KeyTags;
import io.cairn.store.leases.LeaseTags;
import io.cairn.store.logs.LogTags;
import io.cairn.store.machine.MachineTags;
import io.cairn.store.model.Principal;
import io.cairn.store.sessions.SessionTags;
import io.cairn.store.users.UserTags;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The encoding of a batch in the Raft log.
 *
 * <pre>
 * batch    = version:byte origin:fixed64 incarnation:varint nonce:fixed64 sequence:varint count:varint envelope*
 * envelope = user? request? command
 * user     = 11 name password:fixed64
 * request  = (51 | 52) slot:varint nonce:fixed64 sequence:varint          52: pipelined
 * command  = tag:byte fields                                              see {@code Action.write}
 * </pre>
 *
 * Byte strings and UTF-8 texts have a varint length before them. A new feature gets a new tag, flag, code or version,
 * which older builds reject. Stateless and thread-safe.
 */
public final class BatchCodec {
    static final int VERSION = 1;

    /** The tags of all features. */
    static final Tags TAGS = Tags.union(
            KeyTags.ALL, LeaseTags.ALL, LogTags.ALL, MachineTags.ALL, UserTags.ALL, SessionTags.ALL, ClusterTags.ALL);

    private static final int USER = 11;
    private static final int REQUEST = 51;
    private static final int PIPELINED_REQUEST = 52;

    /** The heap that a decoded action takes beyond its encoding. */
    private static final long ACTION_BYTES = 96;

    private BatchCodec() {}

    /**
     * Encodes a batch.
     *
     * @throws IllegalArgumentException for transactions nested deeper than {@link CommandWriter#MAX_TXN_DEPTH}
     */
    public static byte[] encode(Batch batch) {
        CommandWriter out = new CommandWriter();
        out.writeByte(VERSION).writeFixed64(batch.origin()).writeVarint(batch.incarnation());
        out.writeFixed64(batch.nonce())
                .writeVarint(batch.sequence())
                .writeVarint(batch.commands().size());
        batch.commands().forEach(sent -> write(out, sent));
        return out.toArray();
    }

    /** Returns the size that limits count for a command: its encoding and a fixed overhead. Does not copy large values. */
    public static long size(Envelope sent) {
        CommandWriter out = new CommandWriter();
        write(out, sent);
        return out.size() + ACTION_BYTES * out.actions();
    }

    private static void write(CommandWriter out, Envelope sent) {
        Principal by = sent.by();
        if (by != null) {
            out.writeByte(USER).writeText(by.user()).writeFixed64(by.password());
        }
        RequestId id = sent.id();
        if (id != null) {
            out.writeByte(id.pipelined() ? PIPELINED_REQUEST : REQUEST);
            out.writeVarint(id.slot()).writeFixed64(id.nonce()).writeVarint(id.sequence());
        }
        int actions = out.actions();
        sent.command().write(out);
        if (out.actions() == actions) {
            throw new IllegalStateException(sent.command().getClass().getSimpleName() + " has written no tag");
        }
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
            return read(new CommandReader(buffer, TAGS));
        } catch (BufferUnderflowException e) {
            throw new MalformedBatchException("batch is truncated", e);
        } catch (IllegalArgumentException e) {
            throw new MalformedBatchException("malformed batch: " + e.getMessage(), e);
        }
    }

    private static Batch read(CommandReader in) throws UnknownCommandException {
        int version = in.readByte();
        if (version != VERSION) {
            throw new UnknownCommandException("batch of format version " + version + "; this build knows " + VERSION);
        }
        Batch batch =
                new Batch(in.readFixed64(), in.readVarint(), in.readFixed64(), in.readVarint(), readEnvelopes(in));
        if (in.remaining() > 0) {
            throw new IllegalArgumentException(in.remaining() + " bytes after the last command");
        }
        return batch;
    }

    private static List<Envelope> readEnvelopes(CommandReader in) throws UnknownCommandException {
        List<Envelope> envelopes = new ArrayList<>();
        for (int left = in.readCount(); left > 0; left--) {
            envelopes.add(readEnvelope(in));
        }
        return envelopes;
    }

    private static Envelope readEnvelope(CommandReader in) throws UnknownCommandException {
        int tag = in.readByte();
        Principal by = null;
        if (tag == USER) {
            by = new Principal(in.readText(), in.readFixed64());
            tag = in.readByte();
        }
        RequestId id = null;
        if (tag == REQUEST || tag == PIPELINED_REQUEST) {
            id = new RequestId(in.readVarint(), in.readFixed64(), in.readVarint(), tag == PIPELINED_REQUEST);
            tag = in.readByte();
        }
        Command command = in.readCommand(tag);
        if (id != null && !(command instanceof Operation)) {
            throw new UnknownCommandException("tag " + tag + " in a session");
        }
        return new Envelope(command, by, id);
    }
}
