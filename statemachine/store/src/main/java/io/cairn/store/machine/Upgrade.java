package io.cairn.store.machine;

import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.PEER_OR_ADMIN;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.UnknownCommandException;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Versions;
import org.jspecify.annotations.Nullable;

/**
 * Raises the active versions; see {@link Versions#raisedTo}. Every member must support them.
 *
 * @param machine the version of an embedded state machine to activate, or null to leave it unchanged
 */
public record Upgrade(int clusterVersion, Versions.@Nullable Machine machine) implements Command {
    // This is not a compact constructor, because javac would then leave the annotation out of the class file, where
    // NullAway looks for it.
    public Upgrade(int clusterVersion, Versions.@Nullable Machine machine) {
        if (clusterVersion < ClusterVersion.OLDEST) {
            throw new IllegalArgumentException("cannot upgrade to cluster version " + clusterVersion);
        }
        this.clusterVersion = clusterVersion;
        this.machine = machine;
    }

    static Upgrade read(CommandReader in) throws UnknownCommandException {
        long version = in.readVarint();
        if (version > ClusterVersion.latest()) {
            throw new UnknownCommandException(
                    "upgrade to cluster version " + version + "; this build knows " + ClusterVersion.latest());
        }
        return new Upgrade((int) version, Versions.Machine.read(in));
    }

    @Override
    public void write(CommandWriter out) {
        Versions.Machine.write(out.tag(MachineTags.UPGRADE).writeVarint(clusterVersion), machine);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, PEER_OR_ADMIN, 0, RUNS);
    }

    @Override
    public String describe() {
        return "upgrade";
    }

    @Override
    public Outcome apply(Scope scope) {
        MachineRules rules = scope.get(MachineRules.class);
        int before = rules.versions().machineVersion();
        rules.upgrade(clusterVersion, machine);
        if (rules.versions().machineVersion() != before) {
            scope.get(MachineTimers.class).resolveFailed(false);
        }
        return new Outcome.Published(scope.revision());
    }
}
