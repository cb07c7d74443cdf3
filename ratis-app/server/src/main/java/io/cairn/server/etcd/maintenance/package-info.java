/**
 * The gRPC services for operators, which cover members, alarms, snapshots, health and traffic. Start with
 * {@code ClusterService} and {@code MaintenanceService}.
 */
@NullMarked
package io.cairn.server.etcd.maintenance;

import org.jspecify.annotations.NullMarked;
