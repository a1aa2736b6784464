import { render } from 'preact';
// Before the styles of single views.
import './page.css';
import { App } from './app.tsx';
import { Home } from './home/home.tsx';

const place = document.querySelector('#page, #home');
if (place) render(place.id === 'home' ? <Home /> : <App />, place);
