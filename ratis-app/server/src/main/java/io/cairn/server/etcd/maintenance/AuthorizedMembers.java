package io.cairn.server.etcd.maintenance;

import io.cairn.consensus.MemberControl;
import io.cairn.consensus.MemberControl.MemberChange;
import io.cairn.consensus.MemberControl.MemberProgress;
import io.cairn.server.rpc.Audit;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.store.cluster.ClusterState;
import io.cairn.store.command.RequiredPermission;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Restricts membership changes to administrators while authentication is on. The permission is not checked when the
 * entry is applied, so this class checks it. The check uses a linearizable view, because the local state may lack
 * recent changes to users.
 */
public final class AuthorizedMembers implements MemberControl {
    private final MemberControl members;
    private final ServiceContext context;

    public AuthorizedMembers(ServiceContext context, MemberControl members) {
        this.members = members;
        this.context = context;
    }

    /** Changes the membership if the current caller is an administrator. Call from a gRPC handler. */
    @Override
    public CompletableFuture<ClusterState> change(MemberChange change) {
        Caller caller = Caller.ofCall();
        Audit audit = Audit.ofCall();
        return context.replies()
                .query(context.reads().linearizable(), view -> {
                    caller.check(view, RequiredPermission.ADMIN);
                    return change;
                })
                .thenCompose(members::change)
                .whenComplete((cluster, failure) -> {
                    if (failure == null) {
                        audit.changed("member " + Long.toHexString(change.id()) + ": " + change);
                    }
                });
    }

    /**
     * Plans a change without a permission check. A dry run changes nothing, and shows only what every user may read.
     */
    @Override
    public CompletableFuture<Plan> plan(MemberChange change) {
        return members.plan(change);
    }

    @Override
    public List<MemberProgress> progress() {
        return members.progress();
    }
}
