package io.cairn.tools.migrate;

import io.cairn.client.CairnClient;
import io.cairn.client.admin.Auth;
import io.cairn.tools.Retry;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** A cluster's users and roles as the API reports them, in a form that does not depend on their order. */
record UsersAndRoles(Map<String, Set<String>> rolesByUser, Map<String, Set<Auth.Permission>> permissionsByRole) {
    /**
     * The root role is not compared. It permits everything regardless of its grants, and etcd's releases list it
     * differently.
     */
    private static final String ROOT_ROLE = "root";

    static UsersAndRoles of(CairnClient cluster, Retry retry) throws InterruptedException {
        Auth auth = cluster.auth();
        Map<String, Set<String>> users = new HashMap<>();
        for (String user : retry.untilResponse(auth::users).names()) {
            users.put(
                    user,
                    Set.copyOf(retry.untilResponse(() -> auth.rolesOf(user)).names()));
        }
        Map<String, Set<Auth.Permission>> roles = new HashMap<>();
        for (String role : retry.untilResponse(auth::roles).names()) {
            if (!role.equals(ROOT_ROLE)) {
                roles.put(
                        role,
                        Set.copyOf(retry.untilResponse(() -> auth.permissionsOf(role))
                                .permissions()));
            }
        }
        return new UsersAndRoles(users, roles);
    }
}
