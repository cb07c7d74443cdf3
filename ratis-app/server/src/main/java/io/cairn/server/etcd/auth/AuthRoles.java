package io.cairn.server.etcd.auth;

import static io.cairn.server.rpc.WireBytes.fromWire;
import static io.cairn.server.rpc.WireBytes.toWire;

import com.google.protobuf.ByteString;
import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.AuthRoleGetResponse;
import io.cairn.api.etcd.Permission;
import io.cairn.store.users.AuthView;
import java.util.List;

/** Converts permissions between their wire form and the store's form. */
public final class AuthRoles {
    private static final String ROOT = "root";

    /** The permission that is reported for the root role, which allows everything regardless of its grants. */
    private static final Permission EVERYTHING = Permission.newBuilder()
            .setPermType(Permission.Type.READWRITE)
            .setRangeEnd(ByteString.copyFrom(new byte[] {0}))
            .build();

    private AuthRoles() {}

    /** @throws IllegalArgumentException if the permission's type is unknown */
    public static io.cairn.store.model.Permission fromWirePermission(Permission permission) {
        return new io.cairn.store.model.Permission(
                io.cairn.store.model.Permission.Type.valueOf(
                        permission.getPermType().name()),
                fromWire(permission.getKey()),
                fromWire(permission.getRangeEnd()));
    }

    static void addPermissions(AuthRoleGetResponse.Builder response, AuthView auth, String role) {
        List<io.cairn.store.model.Permission> permissions = auth.permissionsOf(role);
        if (permissions == null) {
            throw ApiError.ROLE_NOT_FOUND.exception();
        }
        if (role.equals(ROOT)) {
            response.addPerm(EVERYTHING);
        } else {
            permissions.forEach(permission -> response.addPerm(toWirePermission(permission)));
        }
    }

    public static Permission toWirePermission(io.cairn.store.model.Permission permission) {
        return Permission.newBuilder()
                .setPermType(Permission.Type.valueOf(permission.type().name()))
                .setKey(toWire(permission.key()))
                .setRangeEnd(toWire(permission.end()))
                .build();
    }
}
