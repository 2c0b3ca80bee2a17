@import gg.jte.Content
@import java.util.List
@param String label
@param List<String> columns
@param Content rows
<div class="scroll" tabindex="0" role="group" aria-label="${label}">
  <table>
    <thead><tr>@for(String column : columns)<th scope="col">@if(column.isEmpty())<span class="visually-hidden">Actions</span>@else${column}@endif</th>@endfor</tr></thead>
    <tbody>${rows}</tbody>
  </table>
</div>
