@import dev.mainstay.server.access.KubernetesRoles
@param String label
@param String name
@param String chosen
<label>${label}<select name="${name}">
  <option value="">no role chosen</option>
  @for(String role : KubernetesRoles.STANDARD)<option selected="${role.equals(chosen)}">${role}</option>@endfor
  @if(!chosen.isEmpty() && !KubernetesRoles.STANDARD.contains(chosen))<option selected>${chosen}</option>@endif
</select></label>
