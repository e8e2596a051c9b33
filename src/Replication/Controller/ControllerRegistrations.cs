using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Controller;

/// <summary>Decides ControllerRegistration (KIP-919) and UnregisterController.</summary>
internal static class ControllerRegistrations
{
    public static Decision<ControllerRegistrationResponse> Decide(ControllerTurn turn, ControllerRegistrationRequest request)
    {
        if (!turn.MetadataVersion.HasControllerRegistration)
        {
            return Decision<ControllerRegistrationResponse>.Unchanged(new()
            {
                ErrorCode = ErrorCode.UnsupportedVersion,
                ErrorMessage = turn.MetadataVersion.DescribeTooOld("The registration of controllers", MetadataVersion.ControllerRegistrationLevel),
            });
        }
        var record = new RegisterControllerRecord
        {
            ControllerId = request.ControllerId,
            IncarnationId = request.IncarnationId,
            EndPoints = [.. request.Listeners.Select(listener => new RegisterControllerRecord.ControllerEndpoint
            {
                Name = listener.Name,
                Host = listener.Host,
                Port = listener.Port,
                SecurityProtocol = listener.SecurityProtocol,
            })],
            Features = [.. request.Features.Select(feature => new RegisterControllerRecord.ControllerFeature
            {
                Name = feature.Name,
                MinSupportedVersion = feature.MinSupportedVersion,
                MaxSupportedVersion = feature.MaxSupportedVersion,
            })],
        };
        return new Decision<ControllerRegistrationResponse>([new MetadataRecord(record, 0)], new ControllerRegistrationResponse { ErrorMessage = null });
    }

    public static Decision<UnregisterControllerResponse> Decide(ControllerTurn turn, UnregisterControllerRequest request)
    {
        ApiError error = !turn.MetadataVersion.HasControllerUnregistration
            ? new ApiError(
                ErrorCode.UnsupportedVersion,
                turn.MetadataVersion.DescribeTooOld("Unregistering a controller", MetadataVersion.ControllerUnregistrationLevel))
            : request.ControllerId == turn.Options.NodeId
                ? new ApiError(ErrorCode.InvalidRequest, $"Controller {request.ControllerId} is the active controller. Stop it before you unregister it.")
            : !turn.Image.Cluster.Controllers.ContainsKey(request.ControllerId)
                ? new ApiError(ErrorCode.ControllerIdNotRegistered, $"Controller ID {request.ControllerId} is not currently registered.")
                : ApiError.None;
        return error.IsError
            ? Decision<UnregisterControllerResponse>.Unchanged(new() { ErrorCode = error.Code, ErrorMessage = error.Message })
            : new Decision<UnregisterControllerResponse>(
                [new MetadataRecord(new UnregisterControllerRecord { ControllerId = request.ControllerId }, 0)],
                new UnregisterControllerResponse { ErrorMessage = null });
    }
}
