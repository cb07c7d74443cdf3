package io.cairn.client.admin;

import io.cairn.api.etcd.AuthDisableRequest;
import io.cairn.api.etcd.AuthEnableRequest;
import io.cairn.api.etcd.AuthGrpc;
import io.cairn.api.etcd.AuthRoleAddRequest;
import io.cairn.api.etcd.AuthRoleDeleteRequest;
import io.cairn.api.etcd.AuthRoleGetRequest;
import io.cairn.api.etcd.AuthRoleGetResponse;
import io.cairn.api.etcd.AuthRoleGrantPermissionRequest;
import io.cairn.api.etcd.AuthRoleListRequest;
import io.cairn.api.etcd.AuthRoleRevokePermissionRequest;
import io.cairn.api.etcd.AuthStatusRequest;
import io.cairn.api.etcd.AuthUserAddRequest;
import io.cairn.api.etcd.AuthUserChangePasswordRequest;
import io.cairn.api.etcd.AuthUserDeleteRequest;
import io.cairn.api.etcd.AuthUserGetRequest;
import io.cairn.api.etcd.AuthUserGrantRoleRequest;
import io.cairn.api.etcd.AuthUserListRequest;
import io.cairn.api.etcd.AuthUserRevokeRoleRequest;
import io.cairn.api.etcd.UserAddOptions;
import io.cairn.client.Header;
import io.cairn.client.KeyRange;
import io.cairn.client.internal.Calls;
import io.cairn.client.internal.Wire;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Manages users, roles and permissions. Methods block and report failures as described in {@link io.cairn.client.Kv}. A
 * call with an unknown or duplicate name fails with FAILED_PRECONDITION. Thread-safe.
 *
 * <pre>{@code
 * Auth auth = client.auth();
 * auth.addRole("reader");
 * auth.grantPermission("reader", new Auth.Permission(Auth.Permission.Kind.READ, KeyRange.prefix("config/")));
 * auth.addUser("ana", password);
 * auth.grantRole("ana", "reader");
 * }</pre>
 */
public final class Auth {
    private final Async async;

    /** Internal constructor that is not part of the API. Use {@link io.cairn.client.CairnClient#auth()}. */
    public Auth(Calls calls) {
        this.async = new Async(calls);
    }

    /**
     * The authentication status of the cluster.
     *
     * @param enabled whether authentication is enabled
     * @param revision the auth revision, which grows with every change to users, roles and permissions
     */
    public record AuthStatus(Header header, boolean enabled, long revision) {}

    /** A list of user names or role names. */
    public record NameList(Header header, List<String> names) {
        public NameList {
            names = List.copyOf(names);
        }
    }

    /** The permissions of a role. */
    public record PermissionList(Header header, List<Permission> permissions) {
        public PermissionList {
            permissions = List.copyOf(permissions);
        }

        static PermissionList of(AuthRoleGetResponse wire) {
            return new PermissionList(
                    Wire.header(wire.getHeader()),
                    wire.getPermList().stream()
                            .flatMap(permission -> Permission.of(permission).stream())
                            .toList());
        }
    }

    /** A permission to read or write a range of keys. */
    public record Permission(Kind kind, KeyRange range) {
        /** The type of access that a permission grants. */
        public enum Kind {
            READ,
            WRITE,
            READ_WRITE;

            io.cairn.api.etcd.Permission.Type wire() {
                return switch (this) {
                    case READ -> io.cairn.api.etcd.Permission.Type.READ;
                    case WRITE -> io.cairn.api.etcd.Permission.Type.WRITE;
                    case READ_WRITE -> io.cairn.api.etcd.Permission.Type.READWRITE;
                };
            }
        }

        /**
         * Returns empty for a permission type that this version does not know, since such a permission allows nothing.
         */
        static Optional<Permission> of(io.cairn.api.etcd.Permission wire) {
            KeyRange range = new KeyRange(Wire.fromWire(wire.getKey()), Wire.fromWire(wire.getRangeEnd()));
            return switch (wire.getPermType()) {
                case READ -> Optional.of(new Permission(Kind.READ, range));
                case WRITE -> Optional.of(new Permission(Kind.WRITE, range));
                case READWRITE -> Optional.of(new Permission(Kind.READ_WRITE, range));
                case UNRECOGNIZED -> Optional.empty();
            };
        }
    }

    /** Returns the asynchronous view of this API, whose methods return futures. */
    public Async async() {
        return async;
    }

    /** Adds a user. */
    public Header addUser(String name, String password) {
        return Calls.await(async.addUser(name, password));
    }

    /** Adds a user that cannot log in with a password. */
    public Header addUserWithoutPassword(String name) {
        return Calls.await(async.addUserWithoutPassword(name));
    }

    /** Deletes a user. */
    public Header deleteUser(String name) {
        return Calls.await(async.deleteUser(name));
    }

    /** Changes a user's password. */
    public Header changePassword(String name, String password) {
        return Calls.await(async.changePassword(name, password));
    }

    /** Lists the roles of a user. */
    public NameList rolesOf(String user) {
        return Calls.await(async.rolesOf(user));
    }

    /** Lists all users. */
    public NameList users() {
        return Calls.await(async.users());
    }

    /** Grants a role to a user. */
    public Header grantRole(String user, String role) {
        return Calls.await(async.grantRole(user, role));
    }

    /** Revokes a role from a user. */
    public Header revokeRole(String user, String role) {
        return Calls.await(async.revokeRole(user, role));
    }

    /** Adds a role without permissions. */
    public Header addRole(String name) {
        return Calls.await(async.addRole(name));
    }

    /** Deletes a role and revokes it from all users. */
    public Header deleteRole(String name) {
        return Calls.await(async.deleteRole(name));
    }

    /** Lists the permissions of a role. */
    public PermissionList permissionsOf(String role) {
        return Calls.await(async.permissionsOf(role));
    }

    /** Lists all roles. */
    public NameList roles() {
        return Calls.await(async.roles());
    }

    /** Adds a permission to a role. Replaces the role's existing permission for the same range, if any. */
    public Header grantPermission(String role, Permission permission) {
        return Calls.await(async.grantPermission(role, permission));
    }

    /** Removes the permission for exactly this range from a role. */
    public Header revokePermission(String role, KeyRange range) {
        return Calls.await(async.revokePermission(role, range));
    }

    /** Enables authentication. A user named root with the root role must exist. */
    public Header enable() {
        return Calls.await(async.enable());
    }

    /** Disables authentication. Users and roles are kept. */
    public Header disable() {
        return Calls.await(async.disable());
    }

    /** Returns whether authentication is enabled, together with the auth revision. */
    public AuthStatus status() {
        return Calls.await(async.status());
    }

    /**
     * The asynchronous variant of {@link Auth}. Its futures follow the contract of {@link io.cairn.client.Kv.Async}.
     */
    public static final class Async {
        private final Calls calls;

        private Async(Calls calls) {
            this.calls = calls;
        }

        /** See {@link Auth#enable()}. */
        public CompletableFuture<Header> enable() {
            AuthEnableRequest request = AuthEnableRequest.getDefaultInstance();
            return calls.write(AuthGrpc.getAuthEnableMethod(), request, r -> Wire.header(r.getHeader()));
        }

        /** See {@link Auth#disable()}. */
        public CompletableFuture<Header> disable() {
            AuthDisableRequest request = AuthDisableRequest.getDefaultInstance();
            return calls.write(AuthGrpc.getAuthDisableMethod(), request, r -> Wire.header(r.getHeader()));
        }

        /** See {@link Auth#status()}. */
        public CompletableFuture<AuthStatus> status() {
            return calls.read(
                    AuthGrpc.getAuthStatusMethod(),
                    AuthStatusRequest.getDefaultInstance(),
                    r -> new AuthStatus(Wire.header(r.getHeader()), r.getEnabled(), r.getAuthRevision()));
        }

        /** See {@link Auth#addUser(String, String)}. */
        public CompletableFuture<Header> addUser(String name, String password) {
            return addUser(AuthUserAddRequest.newBuilder().setName(name).setPassword(password));
        }

        /** See {@link Auth#addUserWithoutPassword(String)}. */
        public CompletableFuture<Header> addUserWithoutPassword(String name) {
            return addUser(AuthUserAddRequest.newBuilder()
                    .setName(name)
                    .setOptions(UserAddOptions.newBuilder().setNoPassword(true)));
        }

        private CompletableFuture<Header> addUser(AuthUserAddRequest.Builder request) {
            return calls.write(AuthGrpc.getUserAddMethod(), request.build(), r -> Wire.header(r.getHeader()));
        }

        /** See {@link Auth#deleteUser(String)}. */
        public CompletableFuture<Header> deleteUser(String name) {
            AuthUserDeleteRequest request =
                    AuthUserDeleteRequest.newBuilder().setName(name).build();
            return calls.write(AuthGrpc.getUserDeleteMethod(), request, r -> Wire.header(r.getHeader()));
        }

        /** See {@link Auth#changePassword(String, String)}. */
        public CompletableFuture<Header> changePassword(String name, String password) {
            AuthUserChangePasswordRequest request = AuthUserChangePasswordRequest.newBuilder()
                    .setName(name)
                    .setPassword(password)
                    .build();
            return calls.write(AuthGrpc.getUserChangePasswordMethod(), request, r -> Wire.header(r.getHeader()));
        }

        /** See {@link Auth#rolesOf(String)}. */
        public CompletableFuture<NameList> rolesOf(String user) {
            AuthUserGetRequest request =
                    AuthUserGetRequest.newBuilder().setName(user).build();
            return calls.read(
                    AuthGrpc.getUserGetMethod(),
                    request,
                    r -> new NameList(Wire.header(r.getHeader()), r.getRolesList()));
        }

        /** See {@link Auth#users()}. */
        public CompletableFuture<NameList> users() {
            return calls.read(
                    AuthGrpc.getUserListMethod(),
                    AuthUserListRequest.getDefaultInstance(),
                    r -> new NameList(Wire.header(r.getHeader()), r.getUsersList()));
        }

        /** See {@link Auth#grantRole(String, String)}. */
        public CompletableFuture<Header> grantRole(String user, String role) {
            AuthUserGrantRoleRequest request = AuthUserGrantRoleRequest.newBuilder()
                    .setUser(user)
                    .setRole(role)
                    .build();
            return calls.write(AuthGrpc.getUserGrantRoleMethod(), request, r -> Wire.header(r.getHeader()));
        }

        /** See {@link Auth#revokeRole(String, String)}. */
        public CompletableFuture<Header> revokeRole(String user, String role) {
            AuthUserRevokeRoleRequest request = AuthUserRevokeRoleRequest.newBuilder()
                    .setName(user)
                    .setRole(role)
                    .build();
            return calls.write(AuthGrpc.getUserRevokeRoleMethod(), request, r -> Wire.header(r.getHeader()));
        }

        /** See {@link Auth#addRole(String)}. */
        public CompletableFuture<Header> addRole(String name) {
            AuthRoleAddRequest request =
                    AuthRoleAddRequest.newBuilder().setName(name).build();
            return calls.write(AuthGrpc.getRoleAddMethod(), request, r -> Wire.header(r.getHeader()));
        }

        /** See {@link Auth#deleteRole(String)}. */
        public CompletableFuture<Header> deleteRole(String name) {
            AuthRoleDeleteRequest request =
                    AuthRoleDeleteRequest.newBuilder().setRole(name).build();
            return calls.write(AuthGrpc.getRoleDeleteMethod(), request, r -> Wire.header(r.getHeader()));
        }

        /** See {@link Auth#permissionsOf(String)}. */
        public CompletableFuture<PermissionList> permissionsOf(String role) {
            AuthRoleGetRequest request =
                    AuthRoleGetRequest.newBuilder().setRole(role).build();
            return calls.read(AuthGrpc.getRoleGetMethod(), request, PermissionList::of);
        }

        /** See {@link Auth#roles()}. */
        public CompletableFuture<NameList> roles() {
            return calls.read(
                    AuthGrpc.getRoleListMethod(),
                    AuthRoleListRequest.getDefaultInstance(),
                    r -> new NameList(Wire.header(r.getHeader()), r.getRolesList()));
        }

        /** See {@link Auth#grantPermission(String, Permission)}. */
        public CompletableFuture<Header> grantPermission(String role, Permission permission) {
            AuthRoleGrantPermissionRequest request = AuthRoleGrantPermissionRequest.newBuilder()
                    .setName(role)
                    .setPerm(io.cairn.api.etcd.Permission.newBuilder()
                            .setPermType(permission.kind().wire())
                            .setKey(Wire.toWire(permission.range().start()))
                            .setRangeEnd(Wire.toWire(permission.range().end())))
                    .build();
            return calls.write(AuthGrpc.getRoleGrantPermissionMethod(), request, r -> Wire.header(r.getHeader()));
        }

        /** See {@link Auth#revokePermission(String, KeyRange)}. */
        public CompletableFuture<Header> revokePermission(String role, KeyRange range) {
            AuthRoleRevokePermissionRequest request = AuthRoleRevokePermissionRequest.newBuilder()
                    .setRole(role)
                    .setKey(Wire.toWire(range.start()))
                    .setRangeEnd(Wire.toWire(range.end()))
                    .build();
            return calls.write(AuthGrpc.getRoleRevokePermissionMethod(), request, r -> Wire.header(r.getHeader()));
        }
    }
}
