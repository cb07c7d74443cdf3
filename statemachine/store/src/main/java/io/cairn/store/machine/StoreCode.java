package io.cairn.store.machine;

import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.PEER_OR_ADMIN;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.common.Bytes;
import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.model.Outcome;

/**
 * Stores a chunk of a jar, which has no effect until the jar is activated.
 *
 * @param digest see {@code MachineCode.digest}
 * @param chunk the number of the chunk, from 0
 */
public record StoreCode(Bytes digest, int chunk, Bytes content) implements Command {
    static StoreCode read(CommandReader in) {
        return new StoreCode(in.readBytes(), (int) in.readVarint(), in.readBytes());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(MachineTags.STORE_CODE).writeBytes(digest).writeVarint(chunk).writeBytes(content);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, PEER_OR_ADMIN, 0, RUNS);
    }

    @Override
    public String describe() {
        return "store-code";
    }

    @Override
    public Outcome apply(Scope scope) {
        scope.budget().take(content.length());
        scope.rows().userData().put(CodeRows.key(digest, chunk), content.unsafeArray());
        return new Outcome.Published(scope.revision());
    }
}
