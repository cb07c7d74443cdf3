/** The Auth service: users, roles, passwords and tokens. */
@NullMarked
package io.cairn.server.etcd.auth;

import org.jspecify.annotations.NullMarked;
