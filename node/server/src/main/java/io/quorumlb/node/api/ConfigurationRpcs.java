package io.quorumlb.node.api;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.node.access.CallContext;
import io.quorumlb.node.api.config.ConfigPlanner;
import io.quorumlb.node.api.config.ManifestCodec;
import io.quorumlb.node.api.config.RevisionsHandler;
import io.quorumlb.node.api.config.ServiceHandler;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.backup.BackupPager;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.BackupRequest;
import io.quorumlb.proto.v1.BackupResponse;
import io.quorumlb.proto.v1.BackupSecrets;
import io.quorumlb.proto.v1.ControlServiceGrpc;

/** The RPCs for the configuration as a whole: manifests, services, revisions and backups. */
record ConfigurationRpcs(RpcRegistry rpcs, StateWatch watch, ConfigPlanner configPlanner, BackupPager backups) {
    void register() {
        rpcs.planOrDryRun(ControlServiceGrpc.getApplyMethod(), configPlanner::apply);
        rpcs.planOrDryRun(ControlServiceGrpc.getCreateServiceMethod(), configPlanner::createService);
        rpcs.compute(
                ControlServiceGrpc.getGetServiceMethod(),
                request -> ServiceHandler.get(watch.current().cluster(), request));
        rpcs.planOrDryRun(ControlServiceGrpc.getUpdateServiceMethod(), configPlanner::updateService);
        rpcs.planOrDryRun(ControlServiceGrpc.getDeleteServiceMethod(), configPlanner::deleteService);
        rpcs.compute(
                ControlServiceGrpc.getExportMethod(),
                request -> ManifestCodec.export(watch.current().cluster(), request));
        rpcs.compute(
                ControlServiceGrpc.getListRevisionsMethod(),
                request -> RevisionsHandler.of(watch.current().cluster(), request));
        rpcs.compute(
                ControlServiceGrpc.getDiffRevisionsMethod(),
                request -> RevisionsHandler.of(watch.current().cluster(), request));
        rpcs.planOrDryRun(ControlServiceGrpc.getUndoMethod(), configPlanner::undo);
        rpcs.computeEvenWithoutLeader(ControlServiceGrpc.getBackupMethod(), this::backup);
        rpcs.write(ControlServiceGrpc.getRecordBackupMethod(), _ -> new Command.RecordBackup());
    }

    /** Serves the last applied state even without a leader, which is when a backup may be needed most. */
    private BackupResponse backup(BackupRequest request) {
        Role role = CallContext.author().map(author -> author.caller().role()).orElse(Role.ADMIN);
        if (!request.getPageToken().isEmpty()) {
            return backups.next(request.getPageToken(), role).orElseThrow(ApiErrors::backupExpired);
        }
        if (request.getSecrets() == BackupSecrets.UNRECOGNIZED) {
            throw ApiErrors.invalid(
                    "secrets",
                    "secrets %d is unknown: use BACKUP_SECRETS_OMIT or BACKUP_SECRETS_INCLUDE"
                            .formatted(request.getSecretsValue()));
        }
        NodeState state = watch.current();
        if (!state.log().isCurrent() && !state.log().isLeaderless()) {
            throw ApiErrors.notCaughtUp();
        }
        String caveat = state.log().isLeaderless()
                ? "node %s has no leader: the backup lacks anything that other nodes committed after entry %d"
                        .formatted(state.settings().self(), state.appliedIndex())
                : "";
        return backups.first(state, request.getSecrets(), role, caveat);
    }
}
