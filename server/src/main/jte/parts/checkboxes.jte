@import java.util.List
@param String legend
@param String name
@param List<String> values
<fieldset><legend>${legend}</legend>@for(String value : values)<label class="check"><input type="checkbox" name="${name}" value="${value}">${value}</label>@endfor</fieldset>
