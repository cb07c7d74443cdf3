package io.cairn.store.command;

import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.Command.Compact;
import io.cairn.store.command.Command.LeaseExpire;
import io.cairn.store.command.Command.LeaseGrant;
import io.cairn.store.command.Command.LeaseRevoke;
import io.cairn.store.command.Command.MachineCommand;
import io.cairn.store.command.Command.OpenSession;
import io.cairn.store.command.Command.PublishEntryLimit;
import io.cairn.store.command.Command.PublishMember;
import io.cairn.store.command.Command.SessionWrite;
import io.cairn.store.command.Command.UserCommand;
import io.cairn.store.command.Operation.Compare;
import io.cairn.store.command.Operation.DeleteRange;
import io.cairn.store.command.Operation.Put;
import io.cairn.store.command.Operation.Range;
import io.cairn.store.command.Operation.Txn;
import io.cairn.store.model.ByteWriter;
import java.util.List;

/** Writes a batch in the format that {@link BatchCodec} describes. */
final class BatchEncoder {

    private final ByteWriter out = new ByteWriter();
    private int depth;

    byte[] encode(Batch batch) {
        out.writeByte(BatchCodec.VERSION);
        out.writeFixed64(batch.origin());
        out.writeVarint(batch.incarnation());
        out.writeFixed64(batch.nonce());
        out.writeVarint(batch.sequence());
        out.writeVarint(batch.commands().size());
        batch.commands().forEach(this::command);
        return out.toArray();
    }

    private void command(Command command) {
        if (command instanceof Operation operation) {
            operation(operation);
        } else if (command instanceof Compact compact) {
            out.writeByte(compact.automatic() ? Tag.AUTOMATIC_COMPACT : Tag.COMPACT);
            out.writeVarint(compact.revision());
        } else if (command instanceof UserCommand userCommand) {
            out.writeByte(Tag.USER_COMMAND).writeText(userCommand.by().user());
            out.writeFixed64(userCommand.by().password());
            command(userCommand.command());
        } else if (command instanceof PublishMember member) {
            publishMember(member);
        } else if (command instanceof ClusterCommand cluster) {
            ClusterCodec.write(out, cluster);
        } else if (command instanceof MachineControl control) {
            MachineControlCodec.write(out, control);
        } else if (command instanceof LeaseGrant grant) {
            out.writeByte(grant.forCursors() ? Tag.LEASE_GRANT_FOR_CURSORS : Tag.LEASE_GRANT)
                    .writeFixed64(grant.id())
                    .writeVarint(grant.ttlSeconds());
        } else if (command instanceof LeaseRevoke revoke) {
            out.writeByte(Tag.LEASE_REVOKE).writeFixed64(revoke.id());
        } else if (command instanceof LeaseExpire expire) {
            out.writeByte(Tag.LEASE_EXPIRE).writeFixed64(expire.id());
            out.writeVarint(expire.granted()).writeVarint(expire.term());
        } else if (command instanceof MachineCommand own) {
            out.writeByte(own.mayPut() ? Tag.MACHINE_COMMAND : Tag.MACHINE_COMMAND_WITHOUT_PUTS);
            out.writeBytes(own.body());
        } else if (command instanceof PublishEntryLimit limit) {
            out.writeByte(Tag.PUBLISH_ENTRY_LIMIT).writeFixed64(limit.member()).writeVarint(limit.bytes());
        } else if (command instanceof OpenSession open) {
            out.writeByte(Tag.OPEN_SESSION).writeFixed64(open.nonce());
        } else if (command instanceof SessionWrite sessionWrite) {
            out.writeByte(sessionWrite.id().pipelined() ? Tag.PIPELINED_SESSION_WRITE : Tag.SESSION_WRITE)
                    .writeVarint(sessionWrite.id().slot());
            out.writeFixed64(sessionWrite.id().nonce())
                    .writeVarint(sessionWrite.id().sequence());
            command(sessionWrite.write());
        } else if (command instanceof Command.Upgrade upgrade) {
            out.writeByte(Tag.UPGRADE).writeVarint(upgrade.clusterVersion());
            Versions.Machine.write(out, upgrade.machine());
        } else if (command instanceof Command.Tick) {
            out.writeByte(Tag.TICK);
        } else if (command instanceof Command.ReleaseHold) {
            out.writeByte(Tag.RELEASE_HOLD);
        } else if (command instanceof Command.RetainIdempotencyKeys retain) {
            out.writeByte(Tag.RETAIN_IDEMPOTENCY_KEYS).writeVarint(retain.millis());
        } else if (command instanceof AuthCommand auth) {
            AuthCodec.write(out, auth);
        } else {
            throw new IllegalArgumentException("no tag for " + command);
        }
    }

    private void operation(Operation operation) {
        if (operation instanceof Put put) {
            put(put);
        } else if (operation instanceof DeleteRange delete) {
            out.writeByte(Tag.DELETE_RANGE).writeByte(delete.prevKv() ? Tag.PREV_KV : 0);
            range(delete.range());
        } else if (operation instanceof Range range) {
            range(range);
        } else if (operation instanceof Txn txn) {
            txn(txn);
        } else if (operation instanceof Operation.LogWrite write) {
            LogCodec.write(out, write);
        } else if (operation instanceof Operation.CursorWrite write) {
            LogCodec.write(out, write);
        } else if (operation instanceof Operation.Submit submit) {
            submit(submit);
        } else if (operation instanceof Operation.SubmitAll all) {
            out.writeByte(Tag.SUBMIT_ALL).writeVarint(all.commands().size());
            all.commands().forEach(submit -> out.writeBytes(submit.body()).writeText(submit.key()));
        }
    }

    private void submit(Operation.Submit submit) {
        if (submit.key().isEmpty()) {
            out.writeByte(Tag.SUBMIT).writeBytes(submit.body());
        } else {
            out.writeByte(Tag.SUBMIT_WITH_KEY).writeBytes(submit.body()).writeText(submit.key());
        }
    }

    private void put(Put put) {
        int flags = (put.prevKv() ? Tag.PREV_KV : 0)
                | (put.ignoreValue() ? Tag.IGNORE_VALUE : 0)
                | (put.ignoreLease() ? Tag.IGNORE_LEASE : 0);
        out.writeByte(Tag.PUT).writeByte(flags).writeBytes(put.key()).writeBytes(put.value());
        out.writeVarint(put.lease());
    }

    private void range(Range range) {
        out.writeByte(Tag.RANGE);
        out.writeByte((range.keysOnly() ? Tag.KEYS_ONLY : 0) | (range.countOnly() ? Tag.COUNT_ONLY : 0));
        range(range.range());
        out.writeVarint(range.limit()).writeVarint(range.revision());
        out.writeByte(range.order().ordinal()).writeByte(range.target().ordinal());
        out.writeVarint(range.minModRevision()).writeVarint(range.maxModRevision());
        out.writeVarint(range.minCreateRevision()).writeVarint(range.maxCreateRevision());
    }

    private void txn(Txn txn) {
        if (++depth > BatchCodec.MAX_TXN_DEPTH) {
            throw new IllegalArgumentException("transactions nested deeper than " + BatchCodec.MAX_TXN_DEPTH);
        }
        out.writeByte(Tag.TXN);
        out.writeVarint(txn.compares().size());
        txn.compares().forEach(this::compare);
        operations(txn.success());
        operations(txn.failure());
        depth--;
    }

    private void compare(Compare compare) {
        range(compare.range());
        out.writeByte(compare.result().ordinal()).writeByte(compare.target().ordinal());
        out.writeVarint(compare.number()).writeBytes(compare.value());
    }

    private void operations(List<Operation> operations) {
        out.writeVarint(operations.size());
        operations.forEach(this::operation);
    }

    private void publishMember(PublishMember member) {
        out.writeByte(Tag.PUBLISH_MEMBER).writeFixed64(member.id()).writeText(member.name());
        out.writeTexts(member.peerUrls());
        out.writeTexts(member.clientUrls());
    }

    private void range(KeyRange range) {
        if (range.isSingle()) {
            out.writeByte(Tag.SINGLE_KEY).writeBytes(range.start());
        } else if (range.end() == null) {
            out.writeByte(Tag.OPEN_END).writeBytes(range.start());
        } else {
            out.writeByte(Tag.HALF_OPEN).writeBytes(range.start()).writeBytes(range.end());
        }
    }
}
