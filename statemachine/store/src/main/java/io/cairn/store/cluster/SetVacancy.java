package io.cairn.store.cluster;

import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.PEER_OR_ADMIN;
import static io.cairn.store.model.ClusterVersion.V1_1;

import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Terms;
import io.cairn.store.model.Outcome.Reason;
import io.cairn.store.model.SpareTable;
import org.jspecify.annotations.Nullable;

/**
 * Begins a takeover, which is the replacement of a voter by a spare. Rejected if the voter is under maintenance, or
 * another takeover is in progress.
 *
 * @param voter the voter that a spare is to replace; 0 abandons the takeover in progress
 */
public record SetVacancy(long voter) implements MemberCommand {
    static SetVacancy read(CommandReader in) {
        return new SetVacancy(in.readFixed64());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(ClusterTags.SET_VACANCY).writeFixed64(voter);
    }

    @Override
    public Terms terms() {
        return new Terms(V1_1, PEER_OR_ADMIN, 0, RUNS);
    }

    @Override
    public String describe() {
        return "set-vacancy";
    }

    @Override
    public @Nullable Reason rejection(ClusterMetadata before) {
        SpareTable table = before.spareTable();
        boolean conflicts = table.maintenance().contains(voter) || (table.vacancy() != 0 && table.vacancy() != voter);
        return voter == 0 ? null : before.rejection(voter, conflicts, Reason.TAKEOVER_CONFLICT);
    }

    @Override
    public ClusterMetadata change(ClusterMetadata before) {
        return before.with(before.spareTable().withVacancy(voter, before.configuration()));
    }
}
